using System.Net;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Broker.Handlers.Configs;
using KafkaCompatBroker.Broker.Handlers.Topics;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security.Listeners;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Metadata;

/// <summary>One node's controller and handlers over a log in memory.</summary>
internal sealed class AdministrationFixture : IMetadataLog, IQuorumView, IDisposable
{
    public const string ClusterId = "cHJvYmUtY2x1c3Rlci1pZA";

    private ulong _ids = 1000;
    private readonly MetadataStateMachine _machine;
    private long _end;

    private AdministrationFixture(params (string Name, string Value)[] properties)
    {
        var resolver = new ConfigResolver(properties.ToDictionary(p => p.Name, p => p.Value));
        var controller = new MetadataController(new ControllerSettings(1, ClusterId, resolver), () => new Uuid(3, ++_ids));
        Shell = new ControllerShell(controller, this, Publisher, TimeProvider.System);
        Cluster = new ClusterView(1, ClusterId, resolver, Publisher, this);
        _machine = new MetadataStateMachine(Shell.Publish, static _ => { }, allowsUnstable: true);
        Controller = new LocalController(Shell);
        FakeTimeProvider time = new();
        TopicCreation creation = new(Controller, Cluster, handlers: null, time, NullLogger.Instance);
        ClientMetrics clientMetrics = new(new("administration-tests"), time);
        Handlers = new AdministrationHandlers(Cluster, Controller, creation, Loggers, clientMetrics, time);
    }

    public MetadataPublisher Publisher { get; } = new();

    public ControllerShell Shell { get; }

    public LocalController Controller { get; }

    public ClusterView Cluster { get; }

    public LoggerConfigs Loggers { get; } = new(1, new LoggerLevels());

    public AdministrationHandlers Handlers { get; }

    /// <summary>Records in the order in which they were appended.</summary>
    public List<(IMessage Record, short Version)> Log { get; } = [];

    /// <summary>For each append, the number of records and whether it was atomic.</summary>
    public List<(int Count, bool IsAtomic)> Appends { get; } = [];

    public short KRaftVersion => 0;

    public static async Task<AdministrationFixture> StartAsync(params (string Name, string Value)[] properties)
    {
        var fixture = new AdministrationFixture(properties);
        await fixture.Shell.ActivateAsync(1, BootstrapRecords.For(FeatureCatalog.HighestMetadataVersion));
        using var registration = new ControllerRegistration(fixture.Controller, fixture.Cluster, TimeProvider.System, NullLogger.Instance);
        await fixture.Controller.RegisterControllerAsync(
            registration.Describe(new Uuid(4, 4), [new NodeEndpoint("CONTROLLER", "localhost", 9093, 0)]), default);
        using var lifecycle = fixture.NewLifecycle();
        BrokerRegistrationRequest request = lifecycle.Describe(
            new Uuid(4, 4), null, [new NodeEndpoint("PLAINTEXT", "localhost", 9092, 0)], [new Uuid(5, 5)], -1);
        await lifecycle.RegisterAsync(request, TimeSpan.Zero, default);
        await lifecycle.UnfenceAsync(default);
        return fixture;
    }

    public MetadataHandler NewMetadataHandler() => new(Cluster, Handlers.Creation, Handlers.RecentlyFenced, new(NullLogger.Instance));

    public static RequestContext Context(
        ApiKey key, short version, ApiListeners kind = ApiListeners.Broker, long connection = 1, long elapsedMs = 0) => new()
        {
            ApiKey = key,
            ApiVersion = version,
            CorrelationId = 1,
            ClientId = "test",
            Session = new ClientSession(CancellationToken.None),
            Listener = new ListenerIdentity(kind == ApiListeners.Controller ? "CONTROLLER" : "PLAINTEXT", kind, "PLAINTEXT"),
            ConnectionId = connection,
            RemoteAddress = new IPEndPoint(IPAddress.Loopback, 1),
            LocalAddress = new IPEndPoint(IPAddress.Loopback, 2),
            WallClockMs = 1_000_000 + elapsedMs,
        };

    public Task<long> AppendAsync(IReadOnlyList<(IMessage Record, short Version)> records, bool atomic, int epoch)
    {
        Log.AddRange(records);
        Appends.Add((records.Count, atomic));
        _end += records.Count;
        _machine.Committed(_end - 1, 1, [.. records.Select(record => record.Record)]);
        return Task.FromResult(_end - 1);
    }

    public Leadership Leadership => new(1, 1);

    public Task<KRaftVersionOutcome> UpgradeAsync(short kraftVersion, bool onlyCheck) =>
        Task.FromResult(new KRaftVersionOutcome(RaftError.InvalidUpdateVersion, "static voters"));

    public QuorumDescription? Describe() => new(1, 1, 5, new VoterSet([new Voter(new ReplicaKey(1, DirectoryId.Zero), [], 0, 0)]), [], []);

    public async Task CreateAsync(string name, int partitions = 1) =>
        await Shell.ExecuteAsync((controller, _) => controller.CreateTopics(TestRequests.CreateTopic(name, partitions, 1)), default);

    public BrokerLifecycle NewLifecycle() => new(
        Controller, Cluster, new(static () => [], Failures: null), static () => Task.FromResult(false), TimeProvider.System,
        NullLogger.Instance);

    public void Dispose() => Shell.Dispose();
}
