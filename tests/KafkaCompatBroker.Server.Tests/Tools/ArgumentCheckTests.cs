namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Command lines that are refused before a tool sends its first request.</summary>
public sealed class ArgumentCheckTests
{
    private const string Reset = "--reset-offsets --group g --execute";
    private const string Directory = "--controller-directory-id 5L6g3nShT-eMCtK--X86sw";

    [Theory]
    [InlineData($"consumer-groups {Reset} --to-latest --topic a --all-topics", "[all-topics]")]
    [InlineData("consumer-groups --reset-offsets --all-groups --state Empty --all-topics --to-latest --execute", "[state]")]
    [InlineData("consumer-groups --delete --all-groups --state Empty", "[state]")]
    [InlineData("consumer-groups --delete --all-groups --type classic", "[type]")]
    [InlineData("consumer-groups --delete --group g --dry-run", "[dry-run]")]
    [InlineData("consumer-groups --delete-offsets --group g --topic a --dry-run", "[dry-run]")]
    [InlineData("consumer-groups --delete-offsets --group g --topic a --to-offset 3", "[to-offset]")]
    [InlineData("consumer-groups --reset-offsets --group g --all-topics --to-latest --execute false", "execute takes no argument")]
    [InlineData("consumer-groups --reset-offsets --group g --all-topics --to-latest ---execute", "-execute is not a recognized option")]
    [InlineData($"share-groups {Reset} --to-latest --topic a --all-topics", "[all-topics]")]
    [InlineData($"share-groups {Reset} --from-file plan --topic a", "[from-file]")]
    [InlineData($"share-groups {Reset} --from-file plan --all-topics", "[from-file]")]
    [InlineData($"share-groups {Reset} --topic a", "requires one of the following scenarios")]
    [InlineData("share-groups --reset-offsets --all-groups --all-topics --to-latest --execute", "takes the option: [group]")]
    [InlineData("share-groups --delete --group g --all-topics", "topic-specific")]
    [InlineData("share-groups --delete --group g --dry-run", "[dry-run]")]
    [InlineData("streams-groups --delete --group g --all-input-topics", "topic-specific")]
    [InlineData("streams-groups --delete-offsets --group g --input-topic a --all-input-topics", "[all-input-topics]")]
    [InlineData("streams-groups --list --topology", "[topology]")]
    [InlineData($"streams-groups {Reset} --delete-internal-topic a --delete-all-internal-topics", "[delete-all-internal-topics]")]
    [InlineData("streams-groups --reset-offsets --group g --dry-run --delete-internal-topic a", "[dry-run]")]
    [InlineData("streams-application-reset --application-id g -- --dry-run", "dry-run must come before --")]
    [InlineData("streams-application-reset --application-id g --input-topics --dry-run", "input-topics requires an argument")]
    [InlineData("topics --delete --topic .* --topic-id 5L6g3nShT-eMCtK--X86sw", "[topic-id]")]
    [InlineData("topics --delete --topic a)|(b", "invalid regex")]
    [InlineData("acls --remove --force --topic a --operation Read", "need --allow-principal")]
    [InlineData("acls --remove --force --topic a --producer", "need --allow-principal")]
    [InlineData("acls --remove --force --topic a --allow-host 127.0.0.1", "--allow-host option is only available")]
    [InlineData("acls --add --topic a --allow-principal User:a --deny-host 127.0.0.1", "--deny-host option is only available")]
    [InlineData("configs --alter --topic a --add-config a/b=1", "Invalid character found for config key: a/b")]
    [InlineData("configs --alter --topic a --add-config=", "must be in the format")]
    [InlineData("configs --alter --topic a --delete-config=", "nothing to alter")]
    [InlineData("reassign-partitions --execute --reassignment-json-file plan --timeout soon", "option timeout")]
    [InlineData("features disable --feature group.version=1", "without a level")]
    [InlineData("features downgrade --feature --dry-run", "expected one argument")]
    [InlineData("transactions abort --topic a --partition 0 --producer-id 1 --producer-epoch 65536", "65536 is out of range")]
    [InlineData("console-consumer --topic a --partition -1", "must not be negative")]
    [InlineData("e2e-latency --topic a --num-records 1 --producer-acks 1 --record-size -1", "--record-size must be")]
    public async Task An_invalid_command_is_refused_with_the_name_of_the_problem(string line, string reason)
    {
        using UnusedPort server = new();
        string[] words = line.Split(' ', 2);
        CommandResult result = await ToolRun.ToEndAsync($"{words[0]} --bootstrap-server {server.Address} {words[1]}");
        Assert.Contains(reason, result.Output + result.Errors);
        Assert.DoesNotContain("Connection refused", result.Errors);
        Assert.Equal(1, result.ExitCode);
    }

    [Fact]
    public async Task A_dry_run_of_the_quorum_tool_needs_a_server_and_names_both_steps()
    {
        using UnusedPort server = new();
        const string Remove = $"metadata-quorum remove-controller -i=3 {Directory} --dry-run --unregister";
        Assert.Equal(1, (await ToolRun.ToEndAsync(Remove)).ExitCode);
        Assert.EndsWith(
            "DRY RUN of unregistering KRaft controller 3\n", await ToolRun.OutputAsync($"{Remove} --bootstrap-server {server.Address}"));
    }
}
