using System.Globalization;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Testing;

/// <summary>A controller and brokers as separate nodes in this process. Removed when disposed.</summary>
public sealed class TestCluster : IAsyncDisposable
{
    private const int ControllerId = 100;

    private readonly List<TestBroker> _brokers = [];

    private TestCluster(TestBroker controller) => Controller = controller;

    public TestBroker Controller { get; }

    public int ControllerPort => Controller.Server.Endpoints["CONTROLLER"].Port;

    /// <summary>Brokers with the ids 1, 2 and so on.</summary>
    public IReadOnlyList<TestBroker> Brokers => _brokers;

    public static async Task<TestCluster> StartAsync(
        int brokers, Dictionary<string, string>? properties = null, string brokerListeners = "PLAINTEXT://127.0.0.1:0",
        ILoggerFactory? loggers = null)
    {
        string clusterId = RandomId.Next().ToString();
        TestCluster cluster = new(await TestBroker.StartAsync(
            new Dictionary<string, string>(properties ?? [])
            {
                ["process.roles"] = "controller",
                ["node.id"] = ControllerId.ToString(CultureInfo.InvariantCulture),
                ["listeners"] = $"CONTROLLER://127.0.0.1:{Ports.Next()}",
            },
            loggers, clusterId));
        for (int id = 1; id <= brokers; id++)
        {
            cluster._brokers.Add(await TestBroker.StartAsync(
                new Dictionary<string, string>(properties ?? [])
                {
                    ["process.roles"] = "broker",
                    ["node.id"] = id.ToString(CultureInfo.InvariantCulture),
                    ["listeners"] = brokerListeners,
                    ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{cluster.ControllerPort}",
                },
                loggers, clusterId));
        }

        return cluster;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestBroker broker in _brokers) await broker.DisposeAsync();
        await Controller.DisposeAsync();
    }
}
