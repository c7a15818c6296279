using System.Globalization;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Testing;

/// <summary>Several nodes in this process. Removed when disposed.</summary>
public sealed class TestCluster : IAsyncDisposable
{
    private const int ControllerId = 100;

    private readonly List<TestBroker> _brokers = [];
    private TestBroker? _controller;

    public string ClusterId { get; } = RandomId.Next().ToString();

    public TestBroker Controller => _controller ?? throw new InvalidOperationException("The brokers are the voters.");

    public int ControllerPort => Controller.Server.Endpoints["CONTROLLER"].Port;

    /// <summary>Brokers with the ids 1, 2 and so on.</summary>
    public IReadOnlyList<TestBroker> Brokers => _brokers;

    /// <summary>Starts a controller and brokers as separate nodes.</summary>
    public static async Task<TestCluster> StartAsync(
        int brokers, Dictionary<string, string>? properties = null, string brokerListeners = "PLAINTEXT://127.0.0.1:0",
        ILoggerFactory? loggers = null)
    {
        TestCluster cluster = new();
        cluster._controller = await TestBroker.StartAsync(
            new Dictionary<string, string>(properties ?? [])
            {
                ["process.roles"] = "controller",
                ["node.id"] = ControllerId.ToString(CultureInfo.InvariantCulture),
                ["listeners"] = $"CONTROLLER://127.0.0.1:{Ports.Next()}",
            },
            loggers, cluster.ClusterId);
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
                loggers, cluster.ClusterId));
        }

        return cluster;
    }

    /// <summary>Starts nodes that are each a broker and a voter.</summary>
    /// <param name="isDynamic">True for voters in the log (KIP-853), false for controller.quorum.voters.</param>
    public static async Task<TestCluster> StartVotersAsync(
        int count, bool isDynamic, IReadOnlyDictionary<string, string>? properties = null, ILoggerFactory? loggers = null)
    {
        TestCluster quorum = new();
        int[] ports = [.. Enumerable.Range(0, count).Select(_ => Ports.Next())];
        string[] directories = [.. ports.Select(_ => RandomId.Next().ToString())];
        string voters = string.Join(
            ',', ports.Select((port, index) => $"{index + 1}@127.0.0.1:{port}" + (isDynamic ? ":" + directories[index] : "")));
        for (int index = 0; index < count; index++)
        {
            Dictionary<string, string> own = new(properties ?? new Dictionary<string, string>(), StringComparer.Ordinal)
            {
                ["node.id"] = $"{index + 1}",
                ["listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{ports[index]}",
                ["controller.quorum.bootstrap.servers"] = string.Join(',', ports.Select(port => $"127.0.0.1:{port}")),
            };
            if (!isDynamic)
            {
                own["controller.quorum.bootstrap.servers"] = "";
                own["controller.quorum.voters"] = voters;
            }

            quorum._brokers.Add(TestBroker.Prepare(own, loggers, quorum.ClusterId, isDynamic ? ["--initial-controllers", voters] : []));
        }

        await Task.WhenAll(quorum._brokers.Select(node => node.RunAsync()));
        return quorum;
    }

    /// <summary>Formats another node without initial voters, and does not start it.</summary>
    public TestBroker Prepare(IReadOnlyDictionary<string, string>? properties = null)
    {
        Dictionary<string, string> all = new(properties ?? new Dictionary<string, string>(), StringComparer.Ordinal)
        {
            ["node.id"] = $"{_brokers.Count + 1}",
            ["listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{Ports.Next()}",
            ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{_brokers[0].Server.Endpoints["CONTROLLER"].Port}",
        };
        TestBroker node = TestBroker.Prepare(all, clusterId: ClusterId, quorum: ["--no-initial-controllers"]);
        _brokers.Add(node);
        return node;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestBroker broker in _brokers) await broker.DisposeAsync();
        if (_controller is not null) await _controller.DisposeAsync();
    }
}
