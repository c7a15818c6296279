using System.Globalization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Several nodes in this process. Removed when disposed. The last broker gets its metadata late, so that a test which lacks a wait fails
/// on every machine. The methods here return when every running node knows their change.
/// </summary>
public sealed class TestCluster : IAsyncDisposable
{
    public const int ControllerId = 100;

    private readonly List<TestBroker> _brokers = [];
    private TestBroker? _controller;

    public string ClusterId { get; } = RandomId.Next().ToString();

    public TestBroker Controller => _controller ?? throw new InvalidOperationException("The brokers are the voters.");

    public int ControllerPort => Controller.Server.Endpoints["CONTROLLER"].Port;

    /// <summary>Brokers with the ids 1, 2 and so on.</summary>
    public IReadOnlyList<TestBroker> Brokers => _brokers;

    private TestBroker RunningBroker => _brokers.First(static broker => broker.IsRunning);

    /// <summary>Starts a controller and brokers as separate nodes.</summary>
    public static async Task<TestCluster> StartAsync(
        int brokers, Dictionary<string, string>? properties = null, string brokerListeners = "PLAINTEXT://127.0.0.1:0",
        ILoggerFactory? loggers = null)
    {
        TestCluster cluster = new();
        cluster._controller = await TestBroker.StartAsync(
            new Dictionary<string, string>(Patient(properties))
            {
                ["process.roles"] = "controller",
                ["node.id"] = ControllerId.ToString(CultureInfo.InvariantCulture),
                ["listeners"] = $"CONTROLLER://127.0.0.1:{Ports.Next()}",
            },
            loggers, cluster.ClusterId);
        for (int id = 1; id <= brokers; id++)
        {
            cluster._brokers.Add(await TestBroker.StartAsync(
                new Dictionary<string, string>(Patient(properties))
                {
                    ["process.roles"] = "broker",
                    ["node.id"] = id.ToString(CultureInfo.InvariantCulture),
                    ["listeners"] = brokerListeners,
                    ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{cluster.ControllerPort}",
                },
                loggers, cluster.ClusterId));
        }

        return await cluster.FinishStartAsync();
    }

    /// <summary>Starts nodes that are each a broker and a voter.</summary>
    /// <param name="isDynamic">True for voters in the log (KIP-853), false for controller.quorum.voters.</param>
    /// <param name="late">How many of the last nodes are formatted, but not started.</param>
    /// <param name="areLateBrokers">False if those nodes are only controllers.</param>
    public static async Task<TestCluster> StartVotersAsync(
        int count, bool isDynamic, IReadOnlyDictionary<string, string>? properties = null, ILoggerFactory? loggers = null, int late = 0,
        bool areLateBrokers = true)
    {
        TestCluster quorum = new();
        int[] ports = [.. Enumerable.Range(0, count).Select(_ => Ports.Next())];
        string[] directories = [.. ports.Select(_ => RandomId.Next().ToString())];
        string voters = string.Join(
            ',', ports.Select((port, index) => $"{index + 1}@127.0.0.1:{port}" + (isDynamic ? ":" + directories[index] : "")));
        for (int index = 0; index < count; index++)
        {
            Dictionary<string, string> own = new(Patient(properties))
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

            if (!areLateBrokers && index >= count - late)
            {
                (own["process.roles"], own["listeners"]) = ("controller", $"CONTROLLER://127.0.0.1:{ports[index]}");
            }

            quorum._brokers.Add(TestBroker.Prepare(own, loggers, quorum.ClusterId, isDynamic ? ["--initial-controllers", voters] : []));
        }

        await Task.WhenAll(quorum._brokers.SkipLast(late).Select(node => node.RunAsync()));
        return await quorum.FinishStartAsync();
    }

    /// <summary>Formats another node without initial voters, and does not start it.</summary>
    public TestBroker Prepare(IReadOnlyDictionary<string, string>? properties = null)
    {
        Dictionary<string, string> all = new(Patient(properties))
        {
            ["node.id"] = $"{_brokers.Count + 1}",
            ["listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{Ports.Next()}",
            ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{_brokers[0].Server.Endpoints["CONTROLLER"].Port}",
        };
        TestBroker node = TestBroker.Prepare(all, clusterId: ClusterId, quorum: ["--no-initial-controllers"]);
        _brokers.Add(node);
        return node;
    }

    /// <param name="replicas">The ids of the brokers of each partition.</param>
    public async Task<Uuid> CreateTopicAsync(string name, int[][] replicas, params (string Name, string Value)[] configs)
    {
        Uuid id = await RunningBroker.CreateTopicAsync(TestRequests.CreateTopic(name, replicas, configs));
        await UntilAgreedAsync();
        return id;
    }

    public async Task AddUserAsync(ScramHash hash, string user, string password)
    {
        await RunningBroker.AddUserAsync(hash, user, password);
        await UntilAgreedAsync();
    }

    public async Task AllowAsync(string principal, AclOperation operation, AclResourceType type, string name)
    {
        await RunningBroker.AllowAsync(principal, operation, type, name);
        await UntilAgreedAsync();
    }

    /// <summary>Waits until every running node has acted on all the metadata that any of them has now.</summary>
    public async Task UntilAgreedAsync()
    {
        TestBroker[] nodes = [.. _brokers.Append(_controller).OfType<TestBroker>().Where(static node => node.IsRunning)];
        Task applied = Task.WhenAll(nodes.Select(static node => node.Server.Metadata.AppliedAsync()));
        await UntilAsync(() => applied.IsCompleted);
        IEnumerable<long> offsets = nodes.Select(static node => node.Server.Metadata.Image.Offset);
        long newest = offsets.Max();
        await UntilAsync(() => offsets.Min() >= newest, () => $"the nodes are at {string.Join(", ", offsets)} of {newest}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestBroker broker in _brokers) await broker.DisposeAsync();
        if (_controller is not null) await _controller.DisposeAsync();
    }

    // A stall of a busy machine must neither start an election nor fence a broker: both change epochs, and make nodes repeat requests that
    // were already executed. Tests that wait for an election, a session or a voter to join set shorter times.
    private static Dictionary<string, string> Patient(IReadOnlyDictionary<string, string>? properties)
    {
        Dictionary<string, string> all = new(properties ?? new Dictionary<string, string>());
        all.TryAdd("controller.quorum.fetch.timeout.ms", "15000");
        all.TryAdd("controller.quorum.request.timeout.ms", "15000");
        all.TryAdd("broker.session.timeout.ms", "30000");
        return all;
    }

    private async Task<TestCluster> FinishStartAsync()
    {
        await UntilAgreedAsync();
        _brokers.LastOrDefault(static broker => broker.IsRunning)?.DelayMetadata();
        return this;
    }
}
