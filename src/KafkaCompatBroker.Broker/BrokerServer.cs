using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Groups;
using KafkaCompatBroker.Broker.Coordinators.Shares;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Formatting;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Handlers.Configs;
using KafkaCompatBroker.Broker.Handlers.Security.Rights;
using KafkaCompatBroker.Broker.Handlers.Shares;
using KafkaCompatBroker.Broker.Handlers.Streams;
using KafkaCompatBroker.Broker.Handlers.Transactions;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Observability;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Broker.Peers;
using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Broker.WebConsole;
using KafkaCompatBroker.Coordination.Controller;
using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker;

/// <summary>
/// One node, composed by hand: the order in which it starts is <see cref="StartAsync(CancellationToken)"/>, the order in which it stops
/// is the reverse. Nothing is process-wide: several nodes may run in one process, on any ports.
/// </summary>
public sealed class BrokerServer : IAsyncDisposable
{
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    private readonly BrokerConfig _config;
    private readonly LoggerLevels _loggerLevels = new();
    private readonly LeveledLoggers _loggers;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly MetadataPublisher _publisher = new();
    private readonly NodeProtection _protection;
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Stack<(string Part, Func<bool, Task> Stop)> _stops = new();
    private readonly NodeObservation _observation;
    private readonly RecentWarnings _warnings;
    private NodeHttp? _http;
    private NodeListeners? _listeners;
    private ActiveController? _controller;
    private readonly Uuid _incarnationId = RandomId.Next();
    private WaitingFetches? _delayedFetches;
    private BrokerLifecycle? _lifecycle;
    private DirectoryAssignments? _assignments;
    private CoordinatorRuntime<GroupShard>? _groups;
    private ShareServices? _shares;
    private TransactionServices? _transactions;
    private bool _areLogsOpen;
    private int _isStopped;

    private BrokerServer(BrokerConfig config, ILoggerFactory loggers, TimeProvider time)
    {
        _config = config;
        foreach ((string name, LogLevel level) in config.Observation.Levels) _loggerLevels.Set(name, level);
        _warnings = new RecentWarnings(loggers, time);
        _loggers = new LeveledLoggers(_warnings, _loggerLevels, time);
        _logger = _loggers.CreateLogger<BrokerServer>();
        _time = time;
        _protection = new NodeProtection(config, _publisher, time, reason => BrokerLog.ProtectionRefused(_logger, reason));
        _observation = new NodeObservation(config.Observation, time, _loggers, _logger);
    }

    public int NodeId => _config.NodeId;

    public string ClusterId { get; private set; } = "";

    /// <summary>Bound addresses by listener name, with the ports that the kernel chose for port 0.</summary>
    public IReadOnlyDictionary<string, IPEndPoint> Endpoints => _listeners?.Endpoints ?? new Dictionary<string, IPEndPoint>();

    /// <summary>Where metrics and health are told by HTTP; null when nowhere.</summary>
    public IPEndPoint? HttpEndpoint => _http?.Endpoint;

    /// <summary>Fetches that wait for records now.</summary>
    public int DelayedFetchCount => _delayedFetches?.Count ?? 0;

    /// <summary>Whether somebody stopped it.</summary>
    public bool IsStopped => Volatile.Read(ref _isStopped) != 0;

    /// <summary>Completes with the cause when the node can serve no longer and must be stopped.</summary>
    public Task<Exception> Failure => _failure.Task;

    /// <summary>Starts a node; it serves when the task completes.</summary>
    /// <exception cref="BrokerStartException">The operator has to do something; the message says what.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled first; everything is stopped again.</exception>
    public static async Task<BrokerServer> StartAsync(
        BrokerConfig config, ILoggerFactory loggers, TimeProvider? time = null, CancellationToken token = default)
    {
        BrokerServer server = new(config, loggers, time ?? TimeProvider.System);
        try
        {
            await server.StartAsync(token).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.StopPartsAsync(server._areLogsOpen).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Controlled shutdown: leadership is given up, requests are answered, logs are closed so that the next start is quick.
    /// </summary>
    public Task StopAsync() => StopPartsAsync(isClean: true);

    /// <summary>Ends as if the process had been killed: nobody is told, connections break, and the next start recovers the logs.</summary>
    public Task KillAsync() => StopPartsAsync(isClean: false);

    /// <summary>Asks the active controller for topics, in the name of whoever runs this node.</summary>
    public Task<CreateTopicsResponse> CreateTopicsAsync(CreateTopicsRequest request, CancellationToken token) =>
        _controller!.CreateTopicsAsync(request, token);

    public async ValueTask DisposeAsync() => await StopAsync().ConfigureAwait(false);

    private async Task StartAsync(CancellationToken token)
    {
        NodeDirectories directories = NodeDirectories.Open(_config, _time, _loggers);
        ClusterId = directories.ClusterId;
        // Who was not registered has changed nothing: what was true of the last run is still true.
        OnStop("logs", isClean => directories.Logs.Close(
            isClean, _lifecycle is { BrokerEpoch: >= 0 } lifecycle ? lifecycle.BrokerEpoch : directories.PreviousEpoch));
        TimerQueue timers = new(_time);
        OnStop("timers", _ => timers.Dispose());
        MetadataPublisher publisher = _publisher;
        publisher.Lane = new PublishingLane(cause => _failure.TrySetResult(cause));
        OnStop("images", _ => publisher.Lane.Dispose());
        if (_protection.FindOpen() is { Count: > 0 } open) BrokerLog.Unprotected(_logger, string.Join(", ", open));
        QuorumEndpoints endpoints = ConfiguredControllers();
        RaftTransport transport = new(endpoints, ClusterId, NodeId, RaftTransportOptions.From(_config.Values));
        OnStop("connections to the quorum", _ => transport.Dispose());
        MetadataLog metadataLog = OpenMetadataLog(directories);
        OnStop("metadata log", isClean => metadataLog.Close(isClean));
        ClientQuotas quotas = new(_config.Values, timers, _time);
        quotas.Follow(publisher);
        ClusterView cluster = new(NodeId, ClusterId, _config.Resolver, publisher, metadataLog);

        Authorizer authorizer = Authorizer.From(_config.Resolver, publisher, _loggers);
        HandlerTable brokers = new(ApiListeners.Broker) { Rights = RightsTable.OfBrokers(authorizer, cluster) };
        HandlerTable controllers = new(ApiListeners.Controller) { Rights = RightsTable.OfControllers(authorizer, cluster) };
        ControllerShell? shell = _config.IsController
            ? AddController(metadataLog, cluster, publisher, endpoints, quotas, controllers) : null;
        ActiveController controller = FindController(shell, endpoints, brokers, controllers);
        _controller = controller;
        AdministrationHandlers administration = new(cluster, controller, new LoggerConfigs(NodeId, _loggerLevels), _time);
        administration.Creation.Logger = _logger;
        administration.AddToBroker(brokers);
        _observation.Watch(administration.Telemetry.Pushed);
        if (shell is not null) administration.AddToController(controllers, new LocalController(shell));
        PartitionHost? host = _config.IsBroker ? AddData(directories, cluster, timers, controller, brokers, administration.Creation) : null;
        if (shell is not null) _observation.Watch(shell, cluster, publisher);
        _observation.Watch(
            new QuorumMetrics(metadataLog, transport.Traffic, _config.IsController, _time), new DirectoryMetrics(directories.Logs),
            new QuotaMetrics(quotas));
        _listeners = BindListeners(cluster, metadataLog, publisher, quotas, brokers, controllers);

        transport.OwnEndpoints = OwnAddress.Of(_config, Endpoints, endpoints.Find(NodeId));
        ControllerActivation activation = new(
            shell, endpoints, metadataLog.BootstrapRecords, NodeId, _loggers.CreateLogger<ControllerShell>());
        MetadataStateMachine machine = new(shell is null ? publisher.Publish : shell.Publish, activation.LeadershipChanged);
        await JoinAsync(metadataLog, machine, transport, token).ConfigureAwait(false);
        if (shell is not null) StartController(shell, controller, cluster, timers, transport.OwnEndpoints);
        if (host is not null)
            await StartBrokerAsync(directories, timers, publisher, host, token).ConfigureAwait(false);
        _observation.Health.State = NodeState.Running;
    }

    private ControllerShell AddController(
        MetadataLog metadataLog, ClusterView cluster, MetadataPublisher publisher, QuorumEndpoints endpoints, ClientQuotas quotas,
        HandlerTable controllers)
    {
        MetadataController pure = new(
            new ControllerSettings(NodeId, ClusterId, _config.Resolver) { IncarnationId = _incarnationId }, RandomId.Next);
        ControllerShell shell = new(pure, metadataLog, publisher, _time);
        new ControllerHandlers(shell, cluster, metadataLog).AddTo(controllers);
        BrokerWatch watch = new(NodeId, shell, publisher, endpoints, _time, _logger);
        OnStop("watch over brokers", _ => watch.Stop());
        watch.Start();
        new QuorumHandlers(shell, cluster, metadataLog, endpoints, quotas, watch).AddTo(controllers);
        return shell;
    }

    /// <summary>The way to whichever controller is active, for this node and for its clients.</summary>
    private ActiveController FindController(
        ControllerShell? shell, QuorumEndpoints endpoints, HandlerTable brokers, HandlerTable controllers)
    {
        ControllerChannel lifecycle = new(endpoints, NodeId, $"broker-{NodeId}-heartbeat", _time);
        ControllerChannel requests = new(endpoints, NodeId, $"broker-{NodeId}-forwarding", _time);
        OnStop("connections to controllers", _ =>
        {
            lifecycle.Dispose();
            requests.Dispose();
        });
        TimeSpan requestTimeout = TimeSpan.FromMilliseconds(_config.Values.Int("request.timeout.ms"));
        ControllerHandlers.Forward(brokers, requests, shell is null ? null : controllers, requestTimeout);
        // Half of a session: a heartbeat that is lost leaves time for another.
        TimeSpan heartbeatTimeout = TimeSpan.FromMilliseconds(_config.Values.Int("broker.session.timeout.ms") / 2.0);
        return new ActiveController(shell, lifecycle, requests, heartbeatTimeout, requestTimeout);
    }

    /// <summary>Takes part in the quorum, as a voter or as one who follows.</summary>
    private async Task JoinAsync(MetadataLog metadataLog, IMetadataStateMachine machine, RaftTransport transport, CancellationToken token)
    {
        metadataLog.Start(machine, cause => _failure.TrySetResult(cause), transport);
        try
        {
            await metadataLog.Started.WaitAsync(token).ConfigureAwait(false);
            await _publisher.AppliedAsync().WaitAsync(token).ConfigureAwait(false);
        }
        catch (Exception cause) when (cause is QuorumException or FormatException)
        {
            throw new BrokerStartException(cause.Message, cause);
        }
    }

    private void StartController(
        ControllerShell shell, ActiveController controller, ClusterView cluster, TimerQueue timers, IReadOnlyList<VoterEndpoint> own)
    {
        ControllerChores chores = new(shell, timers, _config.Values, _logger);
        OnStop("chores of the controller", _ => chores.Stop());
        chores.Start();
        _listeners!.Start(isController: true);
        ControllerRegistration registration = new(controller, cluster, _time, _logger);
        OnStop("registration of the controller", _ => registration.Dispose());
        registration.Start(_incarnationId, [.. Advertised(isController: true).Select(one => OwnAddress.Correct(one, own))]);
        BrokerLog.ControllerRunning(_logger, NodeId);
    }

    private PartitionHost AddData(
        NodeDirectories directories, ClusterView cluster, TimerQueue timers, ActiveController controller, HandlerTable brokers,
        TopicCreation creation)
    {
        BrokerLifecycle lifecycle = new(controller, cluster, _time, _logger)
        {
            IsQuorumGone = controller.IsQuorumGoneAsync,
            CordonedDirectories = () => directories.IdsOf(cluster.BrokerValues().List("cordoned.log.dirs")),
            Failures = new DirectoryFailures(
                directories.Logs, _config.LogDirectories, TimeSpan.FromMilliseconds(_config.Values.Long("log.dir.failure.timeout.ms")),
                _time, cause => _failure.TrySetResult(cause)),
        };
        _lifecycle = lifecycle;
        PeerListener peers = new(_config.InterBrokerListener, _protection.AtBrokers(), _config.Link);
        ILogger ofReplicas = _loggers.CreateLogger<PartitionHost>();
        IsrProposals proposals = new(controller, NodeId, () => lifecycle.BrokerEpoch, _time, ofReplicas);
        OnStop("proposals of in-sync replicas", async _ =>
        {
            await proposals.StopAsync().ConfigureAwait(false);
            proposals.Dispose();
        });
        PartitionHost host = new(_config, directories.Logs, _time, ofReplicas)
        {
            Propose = proposals.Submit,
            Fetchers = new ReplicaFetchers(cluster, peers, () => lifecycle.BrokerEpoch, _time, ofReplicas),
        };
        _assignments = new DirectoryAssignments(host, directories.Logs, controller, () => lifecycle.BrokerEpoch, _time);
        RepeatedFailures refusals = new(_time);
        ProducerIds producerIds = new(async () =>
        {
            AllocateProducerIdsResponse block = await controller.AllocateProducerIdsAsync(
                new AllocateProducerIdsRequest { BrokerId = NodeId, BrokerEpoch = lifecycle.BrokerEpoch }, CancellationToken.None);
            if (block.ErrorCode != ErrorCode.None && refusals.IsNews("producer ids", block.ErrorCode.ToString()))
                BrokerLog.ProducerIdsRefused(_logger, block.ErrorCode);
            return block;
        });
        GroupCoordinator groups = new(cluster);
        _groups = groups.CreateRuntime(host, timers, _time, _loggers.CreateLogger<GroupCoordinator>());
        CoordinatorSite site = new(cluster, host, timers, _time, _logger);
        _shares = new ShareServices(site, peers, creation);
        ShareStateInitializer initializer = new(_shares.States, _groups);
        groups.InitializeShareState = (partition, asked) => _ = initializer.RunAsync(partition, asked);
        new ShareHandlers(_shares, _groups, cluster, host).AddToBroker(brokers);
        new StreamsHandlers(_groups, cluster, creation).AddToBroker(brokers);
        new GroupHandlers(_groups, cluster, _shares.States).AddToBroker(brokers);
        _transactions = new TransactionServices(site, producerIds, peers, _groups.WriteMarkerAsync);
        new TransactionHandlers(_transactions, _groups, host, cluster).AddToBroker(brokers);
        _observation.Watch(host, _groups, cluster, peers);
        OnStop("questions for lag", _ => _observation.Stop());
        FetchSessions sessions = Sessions();
        DataHandlers data = new(host, directories.Logs, cluster, timers, _transactions.Verifier, sessions);
        _observation.Watch(new FetchMetrics(sessions, data.WaitingFetches, host.Fetchers, _time));
        _delayedFetches = data.WaitingFetches;
        data.AddToBroker(brokers);
        return host;
    }

    /// <summary>
    /// Opens the logs, registers the broker with what they say of its last run, takes its replicas as the cluster has them then, and serves
    /// clients once it is unfenced.
    /// </summary>
    private async Task StartBrokerAsync(
        NodeDirectories directories, TimerQueue timers, MetadataPublisher publisher, PartitionHost host,
        CancellationToken token)
    {
        _observation.Health.State = NodeState.Recovery;
        BrokerLog.Recovering(_logger, NodeId);
        host.Load(publisher.Image);
        _areLogsOpen = true;
        BrokerLifecycle lifecycle = _lifecycle!;
        BrokerRegistrationRequest registration = lifecycle.Describe(
            _incarnationId, _config.Rack, Advertised(isController: false), directories.Ids, directories.PreviousEpoch);
        TimeSpan registrationTimeout = TimeSpan.FromMilliseconds(_config.Values.Int("initial.broker.registration.timeout.ms"));
        await lifecycle.RegisterAsync(registration, registrationTimeout, token).ConfigureAwait(false);
        directories.Logs.BeginRun(lifecycle.BrokerEpoch);
        await publisher.AppliedAsync(lifecycle.BrokerEpoch).WaitAsync(token).ConfigureAwait(false);
        if (!RecordVersions.KeepsCordons(publisher.Image.MetadataVersion) && _config.Values.List("cordoned.log.dirs").Count > 0)
            throw new BrokerStartException(RecordVersions.WhyNoCordons);

        host.SetAsideStrays(publisher.Image);
        LogKeeper keeper = new(directories.Logs, host, timers, _time, _logger);
        OnStop("log keeper", _ => keeper.Stop());
        keeper.Start();
        directories.Logs.StartCleaner(() => CleanerSettings.Of(_config.Resolver.BrokerValues(host.Image.DynamicConfigsOf(NodeId))));
        host.Follow(publisher);
        OnStop("partitions", _ => host.Stop());
        _assignments!.Follow(publisher);
        OnStop("directories of replicas", _ => _assignments.Dispose());
        OnStop("replica fetchers", _ => host.Fetchers!.StopAsync());
        LagKeeper lagKeeper = new(host, timers, _time, _logger);
        OnStop("lag keeper", _ => lagKeeper.Stop());
        lagKeeper.Start();
        _groups!.Follow(publisher);
        OnStop("groups", _ => _groups.Stop());
        _shares!.Follow(publisher);
        OnStop("share groups", _ => _shares.Stop());
        _transactions!.Follow(publisher);
        OnStop("transactions", _ => _transactions.Stop());

        TaskCompletionSource alive = new(TaskCreationOptions.RunContinuationsAsynchronously);
        publisher.Follow(image => CompleteIfAlive(alive, image), (_, after, _) => CompleteIfAlive(alive, after));
        lifecycle.Follow(publisher);
        await lifecycle.UnfenceAsync(token).ConfigureAwait(false);
        lifecycle.KeepAlive(TimeSpan.FromMilliseconds(_config.Values.Int("broker.heartbeat.interval.ms")));
        OnStop("broker's life in the cluster", async isClean =>
        {
            if (isClean && _config.Values.Boolean("controlled.shutdown.enable"))
                await lifecycle.ShutDownAsync(CancellationToken.None).ConfigureAwait(false);
            lifecycle.Dispose();
        });
        await alive.Task.WaitAsync(token).ConfigureAwait(false);
        _listeners!.Start(isController: false);
        _listeners.Follow(publisher);
        BrokerLog.Running(_logger, NodeId);
    }

    private void CompleteIfAlive(TaskCompletionSource alive, MetadataImage image)
    {
        if (image.IsAlive(NodeId))
            alive.TrySetResult();
    }

    private QuorumEndpoints ConfiguredControllers() => FromOperator(() => new QuorumEndpoints(
        MetadataLogOptions.VotersOf(_config.QuorumVoters), _config.QuorumBootstrapServers, _config.ControllerListener)
    {
        Security = _protection.AtControllers(),
        Link = _config.Link,
    });

    private MetadataLog OpenMetadataLog(NodeDirectories directories) => FromOperator(() =>
    {
        MetadataLogOptions options = MetadataLogOptions.From(_config.Values, directories.Metadata.Id);
        return MetadataLog.Open(options, directories.Logs, directories.Metadata, _time, _loggers.CreateLogger<MetadataLog>());
    });

    private static T FromOperator<T>(Func<T> open)
    {
        try
        {
            return open();
        }
        catch (Exception cause) when (cause is FormatException or IOException or QuorumException)
        {
            throw new BrokerStartException(cause.Message, cause);
        }
    }

    private NodeListeners BindListeners(
        ClusterView cluster, IQuorumView quorum, MetadataPublisher publisher, ClientQuotas quotas, HandlerTable brokers,
        HandlerTable controllers)
    {
        Meter meter = new(ObservationConfig.SourceName);
        OnStop("meter", _ => meter.Dispose());
        ActivitySource spans = new(ObservationConfig.SourceName);
        OnStop("spans", _ => spans.Dispose());
        NetworkServer network = new(_config.NetworkOptions(), _time, meter, _loggers.CreateLogger<NetworkServer>());
        OnStop("network", isClean => network.StopAsync(isClean ? DrainTime : TimeSpan.Zero));
        new ConnectionQuotas(_config, publisher, network).Start();
        RequestMetrics metrics = _observation.WatchRequests(meter, spans);
        foreach (HandlerTable table in (HandlerTable[])[brokers, controllers])
            table.Add(new ApiVersionsHandler(table, cluster, ClusterId, NodeId));
        ConsoleNode node = new(
            _config, cluster, network, () => Endpoints, brokers.Rights!.Authorizer, _observation.Health, _warnings, _time, _logger);
        NodeHttp http = _http = new(node, _protection);
        OnStop("console", _ => http.Dispose());
        NodeListeners listeners = new(_config, network, Serve, _logger);
        OnStop("listeners", _ => listeners.Stop());
        listeners.Bind();
        _observation.Open(http, network, meter, cluster, quorum, _controller!);
        return listeners;

        ListenerService Serve(ListenerConfig listener)
        {
            HandlerTable table = listener.IsController ? controllers : brokers;
            ListenerIdentity identity = _protection.Of(listener);
            return http.Join(identity, new(
                new RequestDispatcher(table, identity, _time, metrics, quotas, _loggers.CreateLogger<RequestDispatcher>()),
                identity.Tls is { } tls ? new TlsTransportFactory(tls.Options, _time, _loggers.CreateLogger<NetworkServer>()) : null));
        }
    }

    private FetchSessions Sessions() => new(
        _config.Values.Int("max.incremental.fetch.session.cache.slots"), FetchSessions.EvictionMs, new Random());

    private List<NodeEndpoint> Advertised(bool isController) =>
    [
        .. _config.Listeners.Where(listener => listener.IsAdvertised && listener.IsController == isController).Select(listener =>
            listener.Advertise(Endpoints[listener.Name].Port)),
    ];

    private void OnStop(string part, Action<bool> stop) => OnStop(part, isClean =>
    {
        stop(isClean);
        return Task.CompletedTask;
    });

    private void OnStop(string part, Func<bool, Task> stop) => _stops.Push((part, stop));

    private async Task StopPartsAsync(bool isClean)
    {
        if (Interlocked.Exchange(ref _isStopped, 1) != 0)
            return;

        _observation.Health.State = NodeState.PendingShutdown;
        BrokerLog.Stopping(_logger, NodeId);
        while (_stops.TryPop(out (string Part, Func<bool, Task> Stop) stop))
        {
            // A part that fails to stop must not keep the others from closing their files.
            Task stopping = RunAsync(stop.Stop, isClean);
            await stopping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.Exception?.InnerException is { } cause) BrokerLog.StopFailed(_logger, cause, stop.Part);
        }

        BrokerLog.Stopped(_logger, NodeId);
    }

    private static async Task RunAsync(Func<bool, Task> stop, bool isClean) => await stop(isClean).ConfigureAwait(false);
}
