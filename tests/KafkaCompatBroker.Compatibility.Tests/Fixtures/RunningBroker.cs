namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>
/// One broker for the tests of a class that only need some broker; each of them uses topics of its own. Under the compatibility suite it is
/// the suite's target.
/// </summary>
public sealed class RunningBroker : IAsyncLifetime
{
    private static int _fixtures;

    private readonly NodeCluster _node = NodeCluster.OfOne();

    // Under the suite all classes use one cluster, so their names must differ.
    private readonly string _prefix = SuiteTarget.Bootstrap is null ? "" : $"{SuiteTarget.Prefix}c{Interlocked.Increment(ref _fixtures)}-";
    private BrokerProcess? _process;
    private int _topics;

    public string Bootstrap => SuiteTarget.Bootstrap ?? _node.Bootstrap();

    internal string BootstrapController => SuiteTarget.Controller ?? $"localhost:{_node.ControllerPort()}";

    internal int Port => new Uri($"kafka://{Bootstrap}").Port;

    internal string DataDirectory => SuiteTarget.DataDirectory ?? _node.DataDirectory();

    public string NewTopicName(string subject) => $"{_prefix}{subject}-{Interlocked.Increment(ref _topics)}";

    public async Task<string> NewTopicAsync(string subject)
    {
        string topic = NewTopicName(subject);
        await ConfluentClients.CreateTopicAsync(Bootstrap, topic);
        return topic;
    }

    public async Task InitializeAsync() => _process = SuiteTarget.Bootstrap is null ? await _node.FormatAndLaunchAsync() : null;

    public async Task DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.StopAsync();
            await _process.DisposeAsync();
        }

        await _node.DisposeAsync();
    }
}
