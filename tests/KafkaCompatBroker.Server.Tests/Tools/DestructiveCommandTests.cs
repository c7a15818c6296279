using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>What is left of offsets and topics after a command whose arguments turn out to be unusable.</summary>
[Collection(nameof(ToolCluster))]
public sealed class DestructiveCommandTests(ToolCluster cluster) : IDisposable
{
    private readonly ScratchDirectory _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("--input-topics INPUT --from-file PLAN", "", "has no offset for")]
    [InlineData("--input-topics INPUT --from-file PLAN", "other,0,0", "has no offset for")]
    [InlineData("--input-topics INPUT --from-file PLAN", "INPUT,0,0", "has no offset for INPUT-1")]
    [InlineData("--from-file PLAN", "INPUT,0,0", "no input topic")]
    [InlineData("--input-topics=", "", "no input topic")]
    [InlineData("--input-topics INPUT,mistyped", "", "not found: [mistyped]")]
    public async Task An_application_keeps_its_state_when_its_input_cannot_be_reset(string options, string plan, string reason)
    {
        string input = await cluster.NewTopicAsync(replicas: "1,1");
        string changelog = await cluster.NewTopicAsync(name: $"{input}-store-changelog");
        options = options.Replace("INPUT", input).Replace("PLAN", _files.Write("plan.csv", plan.Replace("INPUT", input)));

        CommandResult result = await ToolRun.ToEndAsync(cluster.Line($"streams-application-reset --application-id {input} {options}"));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(reason.Replace("INPUT", input), result.Errors);
        await AssertExistsAsync(changelog);
        Assert.Empty(Committed(input));
    }

    [Fact]
    public async Task A_reset_keeps_the_state_of_an_application_whose_id_is_longer()
    {
        string input = await cluster.NewTopicAsync();
        await cluster.NewTopicAsync(name: "till-sums-changelog");
        string other = await cluster.NewTopicAsync(name: "till-v2-sums-changelog");
        foreach (string group in new[] { "till-v2", "till-sums" })
        {
            await cluster.RunAsync($"consumer-groups --reset-offsets --group {group} --topic {input} --to-latest --execute");
        }

        Assert.Contains("topics [till-sums-changelog]", await cluster.RunAsync("streams-application-reset --application-id till"));
        await AssertExistsAsync(other);
    }

    [Theory]
    [InlineData("")]
    [InlineData("INPUT,0,zero")]
    [InlineData("another-group,INPUT,0,0")]
    [InlineData("INPUT-store-changelog,0,0")]
    public async Task A_streams_group_keeps_its_state_when_the_file_resets_no_input(string plan)
    {
        string input = await cluster.NewTopicAsync();
        string changelog = await cluster.NewTopicAsync(name: $"{input}-store-changelog");
        using ClusterClient client = cluster.Connect();
        StreamsMember.Heartbeat(client, input, StreamsMember.Joining(input, changelog));
        StreamsMember.Heartbeat(client, input, new StreamsGroupHeartbeatRequest { MemberEpoch = -1 });
        string reset = $"streams-groups --reset-offsets --group {input} --delete-all-internal-topics --execute --from-file";

        CommandResult result = await ToolRun.ToEndAsync(cluster.Line($"{reset} {_files.Write("bad.csv", plan.Replace("INPUT", input))}"));

        Assert.Equal(1, result.ExitCode);
        await AssertExistsAsync(changelog);
        await cluster.RunAsync($"{reset} {_files.Write("good.csv", $"{input},0,0")}");
        Assert.Equal("\n", await cluster.RunAsync($"topics --list --topic {changelog}"));
    }

    [Fact]
    public async Task Offsets_stay_unless_the_whole_command_can_be_executed()
    {
        string topic = await cluster.NewTopicAsync("a\nb\n");
        string other = await cluster.NewTopicAsync();
        string reset = $"consumer-groups --reset-offsets --group {topic} --topic {topic}";
        await cluster.RunAsync($"{reset} --to-latest --execute");

        await ToolRun.OutputAsync($"{cluster.Line(reset)} --to-earliest -- --execute");
        string plan = _files.Write("plan.csv", $"{topic},0,0\n{other},0,0");
        Assert.Contains($"does not include: {other}-0", await cluster.RunAsync($"{reset} --from-file {plan} --execute"));
        foreach (string groupWithoutOffsets in Enumerable.Range(0, 16).Select(number => $"{topic}-{number}"))
        {
            string shift = cluster.Line($"{reset} --group {groupWithoutOffsets} --shift-by -1 --execute");
            Assert.Equal(1, (await ToolRun.ToEndAsync(shift)).ExitCode);
        }

        Assert.Equal([2], Committed(topic));
    }

    [Fact]
    public async Task A_performance_test_does_not_consume_for_the_group_of_a_properties_file()
    {
        string topic = await cluster.NewTopicAsync("a\n");
        string file = _files.Write("consumer.properties", $"group.id={topic}");
        await cluster.RunAsync($"consumer-perf-test --topic {topic} --num-records 1 --timeout 80000 --command-config {file}");
        Assert.Empty(Committed(topic));

        CommandResult conflict = await ToolRun.ToEndAsync(
            cluster.Line($"console-consumer --topic {topic} --max-messages 0 --command-config {file} --command-property group.id=other"));
        Assert.Contains($"Detected group ids: '{topic}', 'other'", conflict.Errors);
    }

    private async Task AssertExistsAsync(string topic)
    {
        // The first run waits until the brokers have every change that the controller has.
        await cluster.RunAsync("topics --list");
        Assert.Equal($"{topic}\n", await cluster.RunAsync($"topics --list --topic {topic}"));
    }

    private long[] Committed(string group)
    {
        using ClusterClient client = cluster.Connect();
        return [.. GroupOffsets.Of(client, group).Values];
    }
}
