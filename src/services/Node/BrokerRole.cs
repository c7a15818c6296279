using System.Net;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Groups;
using KafkaCompatBroker.Broker.Coordinators.Reconciling;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Handlers.Data;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Handlers.Shares;
using KafkaCompatBroker.Broker.Handlers.Streams;
using KafkaCompatBroker.Broker.Handlers.Transactions;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Broker.Partitions.DiskFaults;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Node.Doctor;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Directories;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// The parts of a node with the broker role: replicas, coordinators, and the broker lifecycle (registration and heartbeats).
/// </summary>
internal sealed class BrokerRole
{
    private readonly NodeContext _node;
    private readonly NodeDirectories _directories;
    private readonly JoinComparison _comparison;
    private readonly BrokerLifecycle _lifecycle;
    private readonly PartitionHost _host;
    private readonly DiskFaultDriver _faults;
    private readonly StrayReplicas _strays;
    private readonly StartupReconciliation _reconciliation;

    /// <summary>Composes the parts and registers their handlers; nothing runs yet.</summary>
    public BrokerRole(
        NodeContext node, NodeDirectories directories, ClusterView cluster, ActiveController controller, HandlerTable brokers,
        TopicCreation creation, MetadataLog metadataLog)
    {
        _node = node;
        _directories = directories;
        _comparison = new(node, metadataLog, cluster.Publisher);
        BrokerLifecycle lifecycle = _lifecycle = CreateLifecycle(controller, cluster);
        PeerListener peers = new(node.Config.InterBrokerListener, node.Protection.ForBrokerConnections(), node.Config.Link)
        {
            Faults = node.Observation.Peers,
        };
        ILogger replicaLogger = node.Loggers.CreateLogger<PartitionHost>();
        IsrProposals proposals = new(controller, NodeId, () => lifecycle.BrokerEpoch, node.Time, replicaLogger);
        node.Stops.Add("ISR change requests", async _ =>
        {
            await proposals.StopAsync().WithoutHostPool();
            proposals.Dispose();
        });
        ReplicaFetchers fetchers = new(cluster, peers, () => lifecycle.BrokerEpoch, node.Time, replicaLogger);
        PartitionHost host = _host = new(
            node.Config, directories.Logs, proposals.Submit, fetchers, () => cluster.Image.IsOwnController(cluster.ActiveControllerId),
            replicas => TieringServices.Create(node, directories, replicas, cluster, creation, peers), node.Time, replicaLogger);
        _faults = new DiskFaultDriver(host, directories.Logs, controller, () => lifecycle.BrokerEpoch, node.Time);
        QueryPeersAfterFaults(cluster, peers);
        HangingTransactions = new(host, cluster, peers, node.Time);
        CoordinatorContext context = new(cluster, host, node.Timers, node.Time, node.Logger);
        ShareServices shares = new(context, peers, creation);
        GroupCoordinator coordinator = new(
            cluster, (runtime, partition, request) => new ShareStateInitializer(shares.States, runtime).RunAsync(partition, request)
                .LogFailure("initialization of share state"));
        CoordinatorRuntime<GroupShard> groups = coordinator.CreateRuntime(
            host, node.Timers, node.Time, node.Loggers.CreateLogger<GroupCoordinator>());
        new ShareHandlers(shares, groups, cluster, host).AddToBroker(brokers);
        new StreamsHandlers(groups, cluster, creation).AddToBroker(brokers);
        new GroupHandlers(groups, cluster, shares.States, node.Time, node.Loggers.CreateLogger<GroupCoordinator>()).AddToBroker(brokers);
        TransactionServices transactions = new(context, ProducerIdsFrom(controller, cluster), peers, groups.WriteMarkerAsync);
        new TransactionHandlers(transactions, groups, host, cluster).AddToBroker(brokers);
        _reconciliation = new(host, directories.Logs, transactions, groups, shares.Shards, brokers, node.Logger);
        brokers.Add(new DescribeClientsHandler(node.Observation.Traffic, node.IncarnationId));
        FetchSessions sessions = new(
            node.Config.Values.Get(ReplicationDefinitions.MaxIncrementalFetchSessionCacheSlots), FetchSessions.EvictionMs, new Random());
        DataHandlers data = new(host, directories.Logs, cluster, node.Timers, transactions.Verifier, sessions);
        WaitingFetches = data.WaitingFetches;
        Lag = ComposeLag(groups, shares.States, cluster, peers, data.AddToBroker(brokers));
        ShareProgress = new(groups, shares.States, new(shares.States, cluster));

        MetadataPublisher publisher = cluster.Publisher;
        _strays = new(NodeId, directories.Logs);
        publisher.Subscribe(_strays.Observe);
        node.Services.Add(StartPhase.LogsOpen,
        [
            .. Housekeeping(cluster),
            NodeService.Of("partitions", () => host.SubscribeTo(publisher), host.Stop),
            NodeService.Of("reports of directories", () => _faults.Start(publisher), _faults.Dispose),
            new("replica fetchers", static () => { }, fetchers.StopAsync)
            {
                Metrics = [new FetchMetrics(sessions, node.Timers, fetchers, node.Time)],
            },
            .. RepairServices(peers, replicaLogger),
            .. TieringServices.Compose(host.Tier, cluster),
            Periodic("ISR expiration", Math.Max(1, host.LagTimeMaxMs / 2), ShrinkIsrs),
            NodeService.Of("groups", () => groups.SubscribeTo(publisher), groups.Stop),
            NodeService.Of("share groups", () => shares.SubscribeTo(publisher), shares.Stop),
            NodeService.Of("transactions", () => transactions.SubscribeTo(publisher), transactions.Stop),
        ]);
    }

    /// <summary>Negative until the broker is registered.</summary>
    public long BrokerEpoch => _lifecycle.BrokerEpoch;

    public PartitionHost Host => _host;

    public bool AreLogsOpen { get; private set; }

    public LogStore? OpenLogs => AreLogsOpen ? _directories.Logs : null;

    public WaitingFetches WaitingFetches { get; }

    public HangingTransactions HangingTransactions { get; }

    public GroupLag Lag { get; }

    public ShareProgress ShareProgress { get; }

    private int NodeId => _node.Config.NodeId;

    /// <summary>
    /// Starts the watcher that keeps a slow disk from blocking the network threads. Call it before any request is served.
    /// </summary>
    public void WatchDisks(NetworkServer network)
    {
        StalledDirectories stalls = new(_host, network, _faults.Report, _node.Loggers.CreateLogger<PartitionHost>());
        DiskWatcher watcher = new(_directories.Data, _node.Config.Failures.StallTimeoutMs, network, stalls);
        _node.Stops.Add("disk watcher", _ => watcher.Dispose());
    }

    /// <summary>
    /// Loads the logs, registers the broker with the previous broker epoch that they record, applies its current replica assignments,
    /// waits until it is unfenced, and reconciles its coordinators if writes may have been lost.
    /// </summary>
    public async Task StartAsync(
        MetadataPublisher publisher, List<NodeEndpoint> advertised, IReadOnlyDictionary<string, IPEndPoint> bound, CancellationToken token)
    {
        Task<string[]> ownSockets = OwnSockets.FindAsync(_node.Config.Failures.FencesEarly ? advertised : [], bound);
        _node.Observation.State = NodeState.Recovery;
        NodeLog.Recovering(_node.Logger, NodeId);
        _directories.Tiered.ThrowIfAny(publisher.Image);
        PendingReconciliation pending = new(_directories.Data);
        _host.Load(publisher.Image);
        pending.Begin();
        AreLogsOpen = true;
        _host.CatchUps.PreviousEpoch = _directories.PreviousEpoch;
        publisher.Subscribe(_host.CatchUps.Observe);
        BrokerRegistrationRequest registration = _lifecycle.Describe(
            _node.IncarnationId, _node.Config.Rack, advertised, _directories.Ids, _directories.PreviousEpoch);
        registration.Features =
        [
            .. registration.Features, .. (await ownSockets.WithoutHostPool()).ToArray(DirectListeners.Declare),
            .. PartitionCapacity.Declare(_host.Bounds.Partitions.LimitBytes),
        ];
        TimeSpan registrationTimeout =
            TimeSpan.FromMilliseconds(_node.Config.Values.Get(ControllerDefinitions.InitialBrokerRegistrationTimeoutMs));
        await _comparison.WaitAsync(registrationTimeout, token).WithoutHostPool();
        await _lifecycle.RegisterAsync(registration, registrationTimeout, token).WithoutHostPool();
        _directories.Logs.BeginRun(_lifecycle.BrokerEpoch);
        await publisher.AppliedAsync(_lifecycle.BrokerEpoch).WaitAsync(token).WithoutHostPool();
        // A clean close would record the first local offset of a tiered log as its start.
        AreLogsOpen = false;
        _directories.Tiered.ThrowIfAny(publisher.Image);
        AreLogsOpen = true;
        _strays.SetAside(publisher.Image);
        _reconciliation.Prepare(pending, publisher.Image);
        _node.Services.Start(StartPhase.LogsOpen);

        Completion alive = new();
        publisher.Subscribe(image => CompleteIfAlive(alive, image), (_, after, _) => CompleteIfAlive(alive, after));
        _lifecycle.SubscribeTo(publisher);
        await _lifecycle.UnfenceAsync(token).WithoutHostPool();
        _lifecycle.KeepAlive(Deadlines.Wait(_node.Config.Values.Get(ControllerDefinitions.BrokerHeartbeatIntervalMs)));
        _node.Stops.Add("broker lifecycle", async isClean =>
        {
            if (isClean && _node.Config.Values.Get(ServerDefinitions.ControlledShutdownEnable))
            {
                await _lifecycle.ShutDownAsync(CancellationToken.None).WithoutHostPool();
            }

            _lifecycle.Dispose();
        });
        await alive.Task.WaitAsync(token).WithoutHostPool();
        _node.Stops.Add("reconciliation", _ => _reconciliation.Dispose());
        await _reconciliation.RunAsync(token).WithoutHostPool();
    }

    // A broker with a faulty disk may get neither metadata nor records, so it asks the other brokers for what it must still know.
    private void QueryPeersAfterFaults(ClusterView cluster, PeerListener peers)
    {
        PeerConnections forLeaders = new(peers, $"broker-{NodeId}-leaders", () => _host.Image);
        new LeaderLookups(_host, cluster, forLeaders, _node.Time).AddTo(_faults);
        _node.Stops.Add("lookups of leaders", _ => forLeaders.Dispose());
        PeerConnections forStarts = new(peers, $"broker-{NodeId}-log-starts", () => _host.Image);
        new WithdrawnLogStarts(_host, forStarts, _node.Time).AddTo(_faults);
        _node.Stops.Add("log starts of withdrawn replicas", _ => forStarts.Dispose());
    }

    private BrokerLifecycle CreateLifecycle(ActiveController controller, ClusterView cluster)
    {
        TimeSpan failureTimeout = Deadlines.Span(_node.Config.Values.Get(LogDefinitions.LogDirFailureTimeoutMs));
        ReportedDirectories reported = new(
            () => _directories.IdsOf(cluster.BrokerValues().Get(LogDefinitions.CordonedLogDirs)),
            new DirectoryFailures(_directories.Logs, _node.Config.LogDirectories, failureTimeout, _node.Time, _node.Services.Fail));
        return new(controller, cluster, reported, controller.IsQuorumGoneAsync, _node.Time, _node.Logger)
        {
            Faults = _node.Observation.Peers,
            PartitionBytes = () => _host.Bounds.Partitions.LimitBytes,
            IsAheadOfController = () => _node.Services.Failure is { IsCompleted: true } failure
                && failure.Result is QuorumException { IsAheadOfController: true },
        };
    }

    private GroupLag ComposeLag(
        CoordinatorRuntime<GroupShard> groups, ShareStates shares, ClusterView cluster, PeerListener peers, HandlerTable brokers)
    {
        PeerConnections connections = new(peers, $"broker-{NodeId}-lag", () => cluster.Image);
        UnreadRecords unread = new(_host, WaitingFetches.Disk, _node.Time);
        GroupLag lag = new(groups, _host, unread, connections, _node.Time);
        brokers.Add(new FindUnreadHandler(unread)).Add(new DescribeLagHandler(lag, new(shares, cluster), cluster));
        _node.Services.Add(StartPhase.Bound, BrokerMetrics(lag, new(_host, connections), cluster, peers));
        return lag;
    }

    private NodeService BrokerMetrics(GroupLag lag, PartitionEnds ends, ClusterView cluster, PeerListener peers)
    {
        return NodeService.Of("broker metrics", static () => { }, ends.Dispose) with
        {
            Metrics =
            [
                new GroupMetrics(lag, ends), new BrokerListMetrics(cluster, peers.Name), new TrafficMetrics(_host),
                new PartitionMetrics(_host), new TombstoneMetrics(_host), new MirrorMetrics(cluster, _node.Time),
                new StateMetrics(_host.Bounds),
            ],
        };
    }

    private IEnumerable<NodeService> Housekeeping(ClusterView cluster)
    {
        LogStore logs = _directories.Logs;
        foreach (LogDirectory directory in logs.Directories)
        {
            yield return Periodic("log housekeeping", LogKeeper.IntervalMs, new LogKeeper(logs, directory, _host).Run, directory.Path);
        }

        TombstoneHolds holds = new(_host, _node.Config);
        yield return Periodic("held tombstones", holds.IntervalMs, _ => holds.Observe(cluster.ActiveControllerId >= 0));
        yield return Periodic("write-back of tombstones", TombstoneHolds.WriteBackIntervalMs, holds.WriteBack);

        // The cleaner stops when the logs are closed.
        yield return NodeService.Of("log cleaner", StartCleaner, static () => { }) with
        {
            Metrics = [new FlushMetrics(logs), new CleanerMetrics(logs)],
        };

        void StartCleaner() =>
            logs.StartCleaner(() => holds.AddTo(CleanerSettings.Of(_node.Config.Resolver, _host.Image.DynamicConfigsOf(NodeId))));
    }

    private NodeService[] RepairServices(PeerListener listener, ILogger logger)
    {
        LogStore logs = _directories.Logs;
        LogScrubs scrubs = new(logs, _node.Config, _node.Time);
        PeerConnections peers = new(listener, $"broker-{NodeId}-repair", () => _host.Image);
        ReplicaRepairs repairs = new(_host, logs, peers, _node.Config.Damage.RepairTimeoutMs, _node.Time, logger);
        return
        [
            NodeService.Of("repairs", repairs.Start, repairs.Dispose) with { Metrics = [new DamageMetrics(logs, scrubs, repairs)] },
            NodeService.Of("scrub", static () => { }, scrubs.Dispose),
            Periodic("scrub schedule", scrubs.IntervalMs, _ => scrubs.Run()),
        ];
    }

    private NodeService Periodic(string name, long intervalMs, Action<long> run, string subject = "")
    {
        TimeSpan interval = Deadlines.Wait(intervalMs);
        RepeatedWork work = RepeatedWork.Every(
            new(name, subject), interval, () => run(_node.Time.GetUtcNow().ToUnixTimeMilliseconds()),
            cause => BrokerLog.PeriodicWorkFailed(_node.Logger, cause, name), _node.Time);
        return new(name, () => work.Start(interval), work.StopAsync);
    }

    private void ShrinkIsrs(long wallClockMs)
    {
        foreach (Partition partition in _host.Partitions) partition.MaybeShrinkIsr(wallClockMs);
    }

    private void CompleteIfAlive(Completion alive, MetadataImage image)
    {
        if (image.IsAlive(NodeId)) alive.TrySetResult();
    }

    private ProducerIds ProducerIdsFrom(ActiveController controller, ClusterView cluster)
    {
        const string Work = "allocation of producer ids";
        FailingWork failing = FailingWork.OfNode;
        return new(AllocateAsync, () => cluster.Image);

        async Task<AllocateProducerIdsResponse> AllocateAsync()
        {
            AllocateProducerIdsResponse block = await controller.AllocateProducerIdsAsync(
                new AllocateProducerIdsRequest { BrokerId = NodeId, BrokerEpoch = _lifecycle.BrokerEpoch }, CancellationToken.None)
                .WithoutHostPool();
            ErrorCode error = block.ErrorCode;
            if (error == ErrorCode.None) failing.Forget(Work);
            else if (failing.Note(Work, "", $"{error}", FailureTraits.Lapsing)) NodeLog.ProducerIdsRefused(_node.Logger, error);
            return block;
        }
    }
}
