using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The tools while a broker is down or unresponsive, or a reader is slow.</summary>
public sealed class TroubleTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly ToolCluster _cluster = new();

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_partition_without_a_leader_keeps_no_other_from_being_read()
    {
        string topic = await _cluster.NewTopicAsync("a\n");
        await _cluster.NewTopicAsync(replicas: "2");
        await _cluster.Nodes.Brokers[1].Server.StopAsync();
        Assert.Equal("a\n", await _cluster.RunAsync("console-consumer --include topic.{1,2} --from-beginning --max-messages 1"));
        Assert.Contains($"{topic}:0:1", await _cluster.RunAsync("get-offsets"));
    }

    [Fact]
    public async Task An_unresponsive_bootstrap_server_does_not_delay_the_next_one()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        using ScratchDirectory files = new();
        string patient = files.Write("client.properties", "request.timeout.ms=100000");
        string line = $"cluster cluster-id -b {silent.LocalEndpoint},{_cluster.Servers} -c {patient}";
        Assert.StartsWith("Cluster ID: ", await ToolRun.OutputAsync(line));
    }

    [Fact]
    public async Task A_consumer_sends_heartbeats_while_its_output_is_blocked()
    {
        string lines = string.Concat(Enumerable.Range(0, 500).Select(number => $"{number,1000}\n"));
        string topic = await _cluster.NewTopicAsync(lines);
        string join = $"console-consumer --group {topic} --command-property group.protocol=consumer --from-beginning --topic";
        Pipe output = new();
        using StreamReader reader = new(output.Reader.AsStream());
        Task<int?> blocked = Start($"{join} {topic} --max-messages 500", Stream.Null, output.Writer.AsStream());
        char[] read = new char[lines.Length];
        await reader.ReadBlockAsync(read, 0, 1).WaitAsync(Patience);
        string before = await EpochAsync();

        // Only a heartbeat takes a member to the epoch that another one has begun.
        await _cluster.RunAsync($"{join} {await _cluster.NewTopicAsync("a\n")} --max-messages 1 --command-property client.id=other");
        await UntilAsync(EpochAsync, epoch => epoch != before);
        await reader.ReadBlockAsync(read, 1, read.Length - 1).WaitAsync(Patience);
        Assert.Equal(0, await blocked.WaitAsync(Patience));
        Assert.Equal(lines, new string(read));

        async Task<string> EpochAsync() => (await _cluster.RunAsync($"consumer-groups --describe --members --verbose --group {topic}"))
            .Split(" console-consumer ")[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
    }

    [Theory]
    [InlineData("0")]
    [InlineData("all")]
    public async Task A_producer_that_was_idle_during_a_restart_loses_no_line(string acks)
    {
        string topic = await _cluster.NewTopicAsync(replicas: "2");
        Pipe input = new();
        using Stream keys = input.Writer.AsStream();
        string line = $"console-producer --topic {topic} --request-required-acks {acks} --message-send-max-retries 0";
        Task<int?> producer = Start(line, input.Reader.AsStream(), Stream.Null);
        keys.Write("a\n"u8);
        await _cluster.UntilShownAsync($"get-offsets --topic {topic}", ":0:1");
        await _cluster.Nodes.Brokers[1].RestartAsync();
        await _cluster.UntilShownAsync($"get-offsets --topic {topic}", ":0:1");
        keys.Write("b\n"u8);
        await _cluster.UntilShownAsync($"get-offsets --topic {topic}", ":0:2");
        keys.Close();
        Assert.Equal(0, await producer.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_producer_spends_no_retry_on_a_leader_that_has_not_learned_of_its_topic()
    {
        _cluster.Nodes.Brokers[1].Server.Metadata.SubscribeFirst(static (_, _, changes) => Thread.Sleep(changes.ChangedTopics.Count * 700));
        await _cluster.Nodes.Brokers[0].CreateTopicAsync(TestRequests.CreateTopic("new", [[2]]));
        await _cluster.RunAsync("console-producer --topic new --sync --message-send-max-retries 0", "a\n");
        Assert.Contains(":0:1", await _cluster.RunAsync("get-offsets --topic new"));
    }

    [Fact]
    public async Task Produce_stops_when_its_leader_is_lost_and_says_how_far_it_came()
    {
        string topic = await _cluster.NewTopicAsync(replicas: "2");
        Pipe input = new();
        using Stream keys = input.Writer.AsStream();
        Task<CommandResult> producer = ShortCommand.RunAsync(
            _cluster.Line($"produce {topic} --command-property delivery.timeout.ms=500"), input.Reader.AsStream());
        keys.Write("a\n"u8);
        await _cluster.UntilShownAsync($"get-offsets --topic {topic}", ":0:1");
        await _cluster.Nodes.Brokers[1].Server.StopAsync();

        // The input stays open.
        keys.Write("b\n"u8);
        CommandResult result = await producer;

        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith($"Stopped writing to {topic} after 1 acknowledged records. ", result.ErrorLines()[^1]);
    }

    [Theory]
    [InlineData("--timeout-ms 500")]
    [InlineData("--command-property default.api.timeout.ms=1000")]
    public async Task Consume_fails_if_a_partition_without_a_leader_keeps_it_from_the_end(string limit)
    {
        string topic = await _cluster.NewTopicAsync(replicas: "1,2");
        await _cluster.Nodes.Brokers[1].Server.StopAsync();

        CommandResult result = await ToolRun.ToEndAsync(_cluster.Line($"consume {topic} --to-end {limit}"));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("The end was not reached", result.Errors);
    }

    [Theory]
    [InlineData("1", 0, "", "The cluster cannot be reached")]
    [InlineData("1", 0, " --group readers --from-beginning --command-property enable.auto.commit=false", "cannot be reached")]
    [InlineData("1,2", 1, "", "The end was not reached")]
    [Trait("Group", "Slow")]
    public async Task A_silence_that_an_outage_causes_is_an_error(string replicas, int stopped, string options, string said)
    {
        string topic = await _cluster.NewTopicAsync("a\n", replicas);
        await _cluster.RunAsync($"consume {topic} --to-end --group warm-up");
        Lazy<bool> outage = new(() => Task.WhenAll(_cluster.Nodes.Brokers.Skip(stopped).Select(broker => broker.Server.StopAsync()))
            .Wait(Patience));

        CommandResult result = await ShortCommand.RunAsync(
            _cluster.Line($"consume {topic} --timeout-ms 4000{options}"), output: new WatchedOutput(() => Assert.True(outage.Value)));

        Assert.Equal((1, "a\n"), (result.ExitCode, result.Output));
        Assert.Contains(said, result.Errors);
    }

    [Fact]
    public async Task A_timeout_is_an_error_only_if_a_partition_that_is_read_has_no_leader()
    {
        string topic = await _cluster.NewTopicAsync(replicas: "1,2");
        await _cluster.Nodes.Brokers[1].Server.StopAsync();

        CommandResult result = await ToolRun.ToEndAsync(_cluster.Line($"consume {topic} --timeout-ms 500"));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"no leader that responds: {topic}-1.", result.Errors);
        Assert.Equal("", await ToolRun.OutputAsync(_cluster.Line($"consume {topic} --timeout-ms 500 --partition 0")));
    }

    private Task<int?> Start(string line, Stream input, Stream output)
    {
        string[] words = _cluster.Line(line).Split(' ');
        return Task.Factory.StartNew(
            () => Toolbox.Run(words[0], words[1..], () => ToolRun.Context(input, output, Stream.Null)),
            TaskCreationOptions.LongRunning);
    }
}
