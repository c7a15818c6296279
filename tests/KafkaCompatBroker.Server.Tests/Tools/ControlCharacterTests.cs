using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>Users choose names, and operators read them on a terminal.</summary>
public sealed class ControlCharacterTests
{
    private const string Name = "shop\nforged\e[2J\u009b1m";

    [Fact]
    public async Task On_a_terminal_a_name_is_text_on_one_line_but_pipes_and_records_keep_every_character()
    {
        await using TestBroker broker =
            await SecuredBroker.StartAsync(("offsets.topic.num.partitions", "1"), ("offsets.topic.replication.factor", "1"));
        await broker.CreateTopicAsync("orders");
        await broker.AppendAsync("orders", Batches.Of(Name));
        await broker.AllowAsync("User:ann", AclOperation.Read, AclResourceType.Group, Name);
        await broker.AddUserAsync(ScramHash.Sha256, Name, "secret");
        await RunAsync($"console-consumer --topic orders --group {Name} --from-beginning --max-messages 1");
        await RunAsync($"configs --alter --entity-type clients --entity-name {Name} --add-config producer_byte_rate=1000");
        await RunAsync($"configs --alter --entity-type groups --entity-name {Name} --add-config consumer.session.timeout.ms=50000");
        string[] lines =
        [
            "consumer-groups --list", "consumer-groups --list --state", "consumer-groups --describe --all-groups", "groups --list",
            "consumer-groups --reset-offsets --all-groups --all-topics --to-earliest --dry-run --export", "acls --list",
            "configs --describe --entity-type users", "configs --describe --entity-type clients", "configs --describe --entity-type groups",
        ];
        foreach (string line in lines)
        {
            await UntilPassesAsync(async () => Assert.Contains(Name, (await RunAsync(line)).Output, StringComparison.Ordinal));
            RequireText(await RunAsync(line, isTerminal: true));
        }

        RequireText(await RunAsync("consumer-groups --delete --all-groups", isTerminal: true));
        Assert.Equal($"{Name}\n", (await RunAsync("console-consumer --topic orders --from-beginning --max-messages 1", true)).Output);
        string segment = Directory.GetFiles(Path.Combine(broker.Directory, "data", "orders-0"), "*.log")[0];
        CommandResult dump = await ToolRun.ToEndAsync($"dump-log --print-data-log --files {segment}", isTerminal: true);
        Assert.Contains(Name, dump.Output, StringComparison.Ordinal);

        async Task<CommandResult> RunAsync(string line, bool isTerminal = false) =>
            (await ToolRun.ToEndAsync($"{line} --bootstrap-server 127.0.0.1:{broker.Port}", isTerminal: isTerminal)).Succeeded();
    }

    [Fact]
    public async Task No_message_takes_an_escape_sequence_to_a_terminal()
    {
        CommandResult refusal = await ToolRun.ToEndAsync("dump-log --files no\e[2J.log", isTerminal: true);
        Assert.Contains("no [2J.log", refusal.Output + refusal.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain('\e', refusal.Output + refusal.Errors);
    }

    private static void RequireText(CommandResult shown)
    {
        Assert.Contains("shop forged [2J 1m", shown.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\nforged|[\x1b\x9b]", shown.Output + shown.Errors);
    }
}
