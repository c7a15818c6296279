using KafkaCompatBroker.Client;

namespace KafkaCompatBroker.Testing;

/// <summary>Two in-process brokers whose groups respond quickly.</summary>
public sealed class ToolCluster : IAsyncLifetime
{
    private int _names;

    public TestCluster Nodes { get; private set; } = null!;

    public string Servers => $"127.0.0.1:{Nodes.Brokers[0].Port}";

    public async Task InitializeAsync() => Nodes = await TestCluster.StartAsync(2, new()
    {
        ["offsets.topic.replication.factor"] = "1",
        ["offsets.topic.num.partitions"] = "2",
        ["share.coordinator.state.topic.replication.factor"] = "1",
        ["share.coordinator.state.topic.min.isr"] = "1",
        ["share.coordinator.state.topic.num.partitions"] = "2",
        ["group.initial.rebalance.delay.ms"] = "0",
        ["group.streams.initial.rebalance.delay.ms"] = "0",
        ["group.consumer.min.heartbeat.interval.ms"] = "100",
        ["group.consumer.heartbeat.interval.ms"] = "100",
    });

    public Task DisposeAsync() => Nodes.DisposeAsync().AsTask();

    public ClusterClient Connect() => new(new ClientSettings([new("127.0.0.1", Nodes.Brokers[0].Port)]));

    /// <summary>A command line with this cluster's address.</summary>
    public string Line(string line) => $"{line} --bootstrap-server {Servers}";

    /// <summary>Runs a command; all brokers that run know what it has changed when the task completes.</summary>
    public async Task<string> RunAsync(string line, string input = "")
    {
        string output = await ToolRun.OutputAsync(Line(line), input);
        await Nodes.UntilAgreedAsync();
        return output;
    }

    /// <summary>Waits until a command prints something: a broker learns of a change a moment after it is made.</summary>
    public Task<string> UntilShownAsync(string line, string text) =>
        UntilAsync(async () => (await ToolRun.ToEndAsync(Line(line))).Output, seen => seen.Contains(text, StringComparison.Ordinal));

    /// <summary>Makes a topic with a record for each line.</summary>
    public async Task<string> NewTopicAsync(string lines = "", string replicas = "1", string? name = null)
    {
        name ??= $"topic{Interlocked.Increment(ref _names)}";
        await RunAsync($"topics --create --topic {name} --replica-assignment {replicas}");
        await UntilShownAsync($"get-offsets --topic {name}", $"{name}:{replicas.Split(',').Length - 1}:0");
        await RunAsync($"console-producer --topic {name}", lines);
        return name;
    }
}
