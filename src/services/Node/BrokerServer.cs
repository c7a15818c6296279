using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Net;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Handlers.Configs;
using KafkaCompatBroker.Broker.Handlers.Security;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Tls;
using KafkaCompatBroker.Node.Audit;
using KafkaCompatBroker.Node.Doctor;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// One node, composed without dependency injection. <see cref="StartPartsAsync"/> defines the startup order; shutdown runs in reverse.
/// Several nodes may run in one process, on any ports. They share only its threads, and the budgets and buffers of its memory plan.
/// </summary>
public sealed class BrokerServer : IAsyncDisposable
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    private readonly BrokerConfig _config;
    private readonly LoggerLevels _loggerLevels = new();
    private readonly LeveledLoggers _loggers;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly MetadataPublisher _publisher;
    private readonly PublishingLane _publishing;
    private readonly NodeProtection _protection;
    private readonly NodeServices _services;
    private readonly Completion _stopped = new();
    private readonly NodeObservation _observation;
    private readonly RecentWarnings _warnings;
    private HandlerTable? _handlers;
    private NodeHttp? _http;
    private NodeRegistry? _registry;
    private NodeListeners? _listeners;
    private ActiveController? _controller;
    private ClusterFormation? _formation;
    private readonly Func<BucketSettings, IObjectStore>? _openBucket;
    private Func<BrokerServer, CancellationToken, Task>? _beforeReady;
    private BrokerRole? _broker;
    private int _isStopped;

    private BrokerServer(
        BrokerConfig config, NodeServices services, ILoggerFactory loggers, TimeProvider time,
        Func<BucketSettings, IObjectStore>? openBucket)
    {
        _services = services;
        _config = config;
        _openBucket = openBucket;
        foreach ((string name, LogLevel level) in config.Observation.Levels) _loggerLevels.Set(name, level);
        _warnings = new RecentWarnings(loggers, time);
        _loggers = new LeveledLoggers(_warnings, _loggerLevels, time);
        _logger = _loggers.CreateLogger(NodeContext.LogCategory);
        _time = time;
        _publishing = new PublishingLane(_services.Fail);
        _publisher = new MetadataPublisher(_publishing);
        _protection = new(config, () => _publisher.Image, time, FailingWork.OfNode, reason => NodeLog.ProtectionRefused(_logger, reason));
        _observation = new NodeObservation(config.Observation, _services, time, _loggers);
        _services.Stops.Add("meter", _ => _observation.Dispose());
    }

    public int NodeId => _config.NodeId;

    public string ClusterId { get; private set; } = "";

    /// <summary>Bound addresses by listener name, with the ports that the kernel chose for port 0.</summary>
    public IReadOnlyDictionary<string, IPEndPoint> Endpoints => _listeners?.Endpoints ?? new Dictionary<string, IPEndPoint>();

    /// <summary>The HTTP endpoint for metrics and health checks; null when there is none.</summary>
    public IPEndPoint? HttpEndpoint => _http?.Endpoint;

    /// <inheritdoc cref="NodeHttp.ConsoleUrl"/>
    public string? ConsoleUrl => _http?.ConsoleUrl;

    /// <summary>The first listener of the Schema Registry; null when that is off.</summary>
    public IPEndPoint? SchemaRegistryEndpoint => _registry?.Endpoint;

    /// <summary>The Schema Registry with all permissions; null if it is off.</summary>
    public IRegistryTransport? Registry => _registry?.Unrestricted;

    /// <summary>Null unless the node is a broker whose logs are open.</summary>
    public LogStore? Logs => _broker?.OpenLogs;

    /// <inheritdoc cref="NodeObservation.Metrics"/>
    internal NodeMetrics? Metrics => _observation.Metrics;

    /// <summary>Null on a node that is only a broker. Tests store through it what another controller may have accepted.</summary>
    internal ControllerShell? Shell { get; private set; }

    /// <summary>The newest metadata of this node.</summary>
    public MetadataPublisher Metadata => _publisher;

    /// <summary>The handlers of client requests, for the package that embeds the node. They exist before it accepts clients.</summary>
    public HandlerTable Handlers => _handlers ?? throw new InvalidOperationException("The node has not been started.");

    /// <summary>The number of delayed fetches, which are waiting for records.</summary>
    public int DelayedFetchCount => _broker?.WaitingFetches.Count ?? 0;

    /// <summary>Whether the node has been stopped or killed, or is being stopped.</summary>
    public bool IsStopped => Volatile.Read(ref _isStopped) != 0;

    /// <summary>Completes with the cause when the node has a fatal error. It then stops by itself.</summary>
    public Task<Exception> Failure => _services.Failure;

    public Supervisor Supervisor => _services.Supervisor;

    /// <summary>Starts a node. It serves requests when the task completes.</summary>
    /// <param name="loggers">The logger factory for the node.</param>
    /// <param name="time">Null for the system's clock.</param>
    /// <param name="beforeServing">Runs on a broker that has joined the cluster, before it accepts clients and reports ready.</param>
    /// <param name="openBucket">Opens a bucket or a container for tiered storage; without it, only a directory can be the store.</param>
    /// <param name="beforeReady">Runs on a broker that accepts clients, as its Schema Registry is one, before it reports ready.</param>
    /// <param name="token">Cancels the start.</param>
    /// <exception cref="BrokerStartException">The node cannot start until the operator fixes what the message describes.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled first; everything is stopped again.</exception>
    public static async Task<BrokerServer> StartAsync(
        BrokerConfig config, ILoggerFactory loggers, TimeProvider? time = null,
        Func<BrokerServer, CancellationToken, Task>? beforeServing = null, Func<BucketSettings, IObjectStore>? openBucket = null,
        Func<BrokerServer, CancellationToken, Task>? beforeReady = null, CancellationToken token = default)
    {
        time ??= Workers.Time;
        NodeServices services =
            new((work, cause) => SupervisorLog.WorkFailed(loggers.CreateLogger(NodeContext.LogCategory), cause, work), time);
        BrokerServer server = services.Supervisor.Enter(() => new BrokerServer(config, services, loggers, time, openBucket));
        server._beforeReady = beforeReady;
        try
        {
            await services.Supervisor.Enter(() => server.StartUnlessFailedAsync(beforeServing, token)).WithoutHostPool();
            server._services.StopOnFailure(server.StopAsync, server._logger, server.NodeId);
            return server;
        }
        catch
        {
            await server.StopPartsAsync(isClean: server._broker is { AreLogsOpen: true }).WithoutHostPool();
            throw;
        }
    }

    /// <summary>
    /// Controlled shutdown: hands over leadership, responds to the requests in flight, and closes the logs so that the next start is quick.
    /// </summary>
    public Task StopAsync() => StopPartsAsync(isClean: true);

    /// <summary>
    /// Stops as if the process had been killed: other nodes are not notified, connections break, and the next start recovers the logs.
    /// </summary>
    public Task KillAsync() => StopPartsAsync(isClean: false);

    /// <summary>Sends a CreateTopics request to the active controller, on behalf of the application that runs this node.</summary>
    public Task<CreateTopicsResponse> CreateTopicsAsync(CreateTopicsRequest request, CancellationToken token) =>
        Supervisor.Enter(async () =>
        {
            await _formation!.WaitAsync(request, token).WithoutHostPool();
            return await _controller!.CreateTopicsAsync(request, token).WithoutHostPool();
        });

    public NodeEndpoint Advertise(ListenerConfig listener) => _protection.Advertise(listener, Endpoints[listener.Name].Port);

    public async ValueTask DisposeAsync() => await StopAsync().WithoutHostPool();

    /// <summary>Startup waits for the metadata log, which may fail in the meantime, for example on a record of a newer release.</summary>
    private async Task StartUnlessFailedAsync(Func<BrokerServer, CancellationToken, Task>? beforeServing, CancellationToken token)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task starting = StartPartsAsync(beforeServing, abort.Token);
        if (await Task.WhenAny(starting, Failure).WithoutHostPool() == starting && !Failure.IsCompleted)
        {
            await starting.WithoutHostPool();
            return;
        }

        await abort.CancelOnWorkerAsync().WithoutHostPool();
        await starting.SuppressThrowing();
        Exception cause = await Failure.WithoutHostPool();
        throw new BrokerStartException(cause.Message, cause);
    }

    private async Task StartPartsAsync(Func<BrokerServer, CancellationToken, Task>? beforeServing, CancellationToken token)
    {
        new StartCheck(_config, _protection).Run();
        (NodeDirectories directories, NodeContext context) = OpenDirectories();
        MetadataPublisher publisher = _publisher;
        _services.Stops.Add("images", _ => _publishing.Dispose());
        if (_protection.FindUnauthenticatedListeners() is { Count: > 0 } open) NodeLog.Unprotected(_logger, string.Join(", ", open));
        QuorumEndpoints endpoints = QuorumSetup.ReadEndpoints(context);
        RaftTransport transport = new(endpoints, ClusterId, NodeId, RaftTransportOptions.From(_config.Values));
        _services.Stops.Add("connections to the quorum", _ => transport.Dispose());
        MetadataLog metadataLog = QuorumSetup.OpenMetadataLog(context, directories);
        _services.Stops.Add("metadata log", isClean => metadataLog.Close(isClean));
        ClientQuotas quotas = new(_config.Values, context.Timers, _time) { BytesMax = MemoryPlan.OfProcess.QuotaBytes };
        quotas.SubscribeTo(publisher);
        ClusterView cluster = new(NodeId, ClusterId, _config.Resolver, publisher, metadataLog);

        Authorizer authorizer = Authorizer.From(_config.Resolver, publisher, () => metadataLog.InitialHighWatermark, _loggers);
        HandlerTable brokers = _handlers = new(ApiListeners.Broker, authorizer);
        HandlerTable controllers = new(ApiListeners.Controller, authorizer);
        ControllerRole? controllerRole = _config.IsController ? new(context, cluster, metadataLog, endpoints, quotas, controllers) : null;
        ControllerShell? shell = Shell = controllerRole?.Shell;
        ClusterFormation formation = _formation = new(cluster, metadataLog, endpoints, _time);
        ActiveController controller = ControllerConnections.Create(context, shell, endpoints, brokers, controllers, cluster, formation);
        _controller = controller;
        TopicCreation creation = new(controller, cluster, brokers, _time, _logger)
        {
            Registry = _config.Registry.Listeners.Count > 0 ? _config.Registry : null,
            Formation = formation,
        };
        AdministrationHandlers administration = new(
            cluster, controller, creation, new LoggerConfigs(NodeId, _loggerLevels), _observation.Clients, _time);
        administration.AddToBroker(brokers, _logger);
        if (shell is not null) administration.AddToController(controllers, new LocalController(shell));
        foreach (HandlerTable table in (HandlerTable[])[brokers, controllers])
        {
            table.Add(new ApiVersionsHandler(table, cluster, ClusterId, NodeId, administration.OffersTelemetry));
        }

        if (_config.IsBroker) _broker = new BrokerRole(context, directories, cluster, controller, brokers, creation, metadataLog);
        BalanceServices balance = new(context, cluster, controllers);
        if (shell is not null) balance.AddController(shell, metadataLog);
        if (_broker is not null) balance.AddBroker(_broker.Host, directories.Logs, endpoints, brokers);
        UnusableValues unusable = new(_config, cluster, _protection, _logger);
        _services.Add(StartPhase.QuorumJoined, unusable.CreateService());
        new NodeDoctor(context, cluster, endpoints, metadataLog, controller, balance, unusable)
        {
            Broker = _broker,
            Registry = () => _registry,
        }.AddTo(brokers, controllers);
        QuorumMetrics quorumMetrics = new(metadataLog, transport.Traffic, _config.IsController, _time);
        _services.Add(StartPhase.Bound, NodeService.Passive("node metrics") with
        {
            Metrics = [quorumMetrics, new DirectoryMetrics(directories.Logs), new QuotaMetrics(quotas)],
        });
        _services.Add(StartPhase.QuorumJoined, new TopicRuleWarnings(cluster, _logger).CreateService());
        _services.Add(StartPhase.Serving, new UnusedSecurity(_config, publisher, _logger).CreateService());
        if (shell is null) _services.Add(StartPhase.QuorumJoined, new QuorumEpochWatch(context, metadataLog, endpoints).CreateService());
        BindListeners(context, directories.Logs, cluster, (metadataLog, endpoints), quotas, (brokers, controllers), unusable);

        ControllerActivation activation = new(shell, endpoints, metadataLog, NodeId, _loggers.CreateLogger<ControllerShell>());
        MetadataStateMachine machine = new(
            shell is null ? publisher.Publish : shell.Publish, activation.LeadershipChanged,
            _config.Values.Get(ServerDefinitions.UnstableFeatureVersionsEnable));
        await JoinAsync(metadataLog, machine, transport, token).WithoutHostPool();
        _services.Start(StartPhase.QuorumJoined);
        if (controllerRole is not null)
        {
            _listeners.StartForController();
            _listeners.StartWithAcls(publisher, context.IncarnationId);
            controllerRole.Register(
                controller, Advertised(isController: true).ConvertAll(endpoint => OwnAddress.Correct(endpoint, transport.OwnEndpoints)));
        }

        await BeginServingAsync(administration, beforeServing, token).WithoutHostPool();
    }

    private async Task BeginServingAsync(
        AdministrationHandlers administration, Func<BrokerServer, CancellationToken, Task>? beforeServing, CancellationToken token)
    {
        if (_broker is not null)
        {
            await _broker.StartAsync(_publisher, Advertised(isController: false), Endpoints, token).WithoutHostPool();
            administration.RecentlyFenced.SubscribeTo(_publisher);
            if (beforeServing is not null) await beforeServing(this, token).WithoutHostPool();
            _listeners!.StartForBroker(_publisher);
            if (_beforeReady is not null) await _beforeReady(this, token).WithoutHostPool();
        }

        _services.Start(StartPhase.Serving);
        if (_broker is not null) NodeLog.Running(_logger, NodeId);
        _observation.State = NodeState.Running;
    }

    private (NodeDirectories, NodeContext) OpenDirectories()
    {
        NodeDirectories directories = NodeDirectories.Open(_config, _time, _loggers);
        ClusterId = directories.ClusterId;
        // A broker that never registered has not changed its logs, so the previous broker epoch still applies.
        _services.Stops.Add("logs", isClean => directories.Logs.Close(
            isClean, _broker is { BrokerEpoch: >= 0 } ? _broker.BrokerEpoch : directories.PreviousEpoch));
        TimerQueue timers = new(_time);
        _services.Stops.Add("timers", _ => timers.Dispose());
        NodeContext context = new(_config, timers, _loggers, _protection, _observation, _services)
        {
            Directories = directories.Logs.Directories,
            Audit = OpenAuditLog(),
            OpenBucket = _openBucket,
        };
        return (directories, context);
    }

    // Opened before the listeners and the controller, so that it stops after them and has their last lines.
    private AuditLog? OpenAuditLog()
    {
        AuditLog? audit = AuditLog.Open(_config, () => _publisher.Image, _time, _warnings);
        if (audit is not null) _services.Stops.Add("audit log", _ => audit.StopAsync());
        return audit;
    }

    /// <summary>Joins the quorum, as a voter or as an observer.</summary>
    private async Task JoinAsync(MetadataLog metadataLog, IMetadataStateMachine machine, RaftTransport transport, CancellationToken token)
    {
        metadataLog.Start(machine, _services.Fail, transport, OwnAddress.Of(_config, Endpoints, transport.Endpoints.Find(NodeId)));
        try
        {
            await metadataLog.Started.WaitAsync(token).WithoutHostPool();
            await _publisher.AppliedAsync().WaitAsync(token).WithoutHostPool();
        }
        catch (Exception cause) when (cause is QuorumException or FormatException)
        {
            throw new BrokerStartException(cause.Message, cause);
        }
    }

    [MemberNotNull(nameof(_listeners))]
    private void BindListeners(
        NodeContext context, LogStore logs, ClusterView cluster, (IQuorumView View, QuorumEndpoints Endpoints) quorum,
        ClientQuotas quotas, (HandlerTable Brokers, HandlerTable Controllers) tables, UnusableValues unusable)
    {
        NetworkOptions options = _config.NetworkOptions() with { FreeDescriptors = logs.CloseIdleFiles };
        NetworkServer network = new(options, _time, _observation.Meter, _loggers.CreateLogger<NetworkServer>());
        _services.Stops.Add("network", isClean => network.StopAsync(isClean ? DrainTimeout : TimeSpan.Zero));
        _broker?.WatchDisks(network);
        new ConnectionQuotas(_config, _publisher, network, lines => unusable.Report("connection limits", lines)).Start();
        UserConnections users = new(network, _logger);
        users.SubscribeTo(_publisher);
        tables.Brokers.Add(new DisconnectUserHandler(users, cluster, _controller!, _time));
        if (Shell is { } shell)
        {
            DisconnectUserHandler ofController = new(users, cluster, new LocalController(shell), _time);
            tables.Controllers.AddActive(ofController, DisconnectUserHandler.Refuse);
        }

        NodeFacade node = new(context, cluster, () => Endpoints, tables.Brokers.Authorizer, _warnings);
        NodeHttp http = _http = new(node, network);
        NodeListeners listeners = new(_config, network, Serve, _protection.Forget, lines => unusable.Report("listeners", lines));
        _services.Stops.Add("listeners", _ => listeners.Stop());
        listeners.Bind();
        _listeners = listeners;
        IPv6Exposure.Warn(
            _logger, from each in _config.Listeners where !_protection.RequiresAuthentication(each) select Endpoints[each.Name]);
        IDisposable certificateWatch = _protection.WatchCertificates();
        _services.Stops.Add("certificate watch", _ => certificateWatch.Dispose());
        IDisposable storeWatch = _protection.WatchStores();
        _services.Stops.Add("store watch", _ => storeWatch.Dispose());

        StopCheck stopCheck = new(cluster, quorum.View, _controller!.DescribeQuorumAsync);
        _services.Add(StartPhase.Bound, _observation.CreateService(http, network, logs, cluster, quorum.View, quorum.Endpoints, stopCheck));
        if (_config.IsBroker)
        {
            _services.Add(StartPhase.Bound, NodeService.Passive("cluster metrics") with
            {
                CreateRoutes = () => http.GuardMetrics([new ClusterMetricsRoute(node).CreateRoute()]),
            });
        }

        if (_config is { IsBroker: true, Registry.Listeners.Count: > 0 })
        {
            _services.Add(StartPhase.Bound, (_registry = new(node, network, _protection)).CreateService());
        }

        _services.Add(StartPhase.Bound, node.CreateService(_registry));
        _services.Start(StartPhase.Bound);
        if (NodeHttp.IsEnabled(_config.Observation)) http.Open([.. _services.CreateRoutes()]);

        ListenerService Serve(ListenerConfig listener)
        {
            HandlerTable table = listener.IsController ? tables.Controllers : tables.Brokers;
            ListenerIdentity identity = node.Protect(listener);
            ILogger<RequestDispatcher> logger = _loggers.CreateLogger<RequestDispatcher>();
            RequestDispatcher dispatcher = new(table, identity, _time, _observation.Requests, quotas, logger)
            {
                Audit = context.Audit,
                Traffic = listener.IsController ? null : _observation.Traffic,
            };
            return http.Join(new(identity, dispatcher, identity.Tls is { } tls ? Transports(tls, listener.Name) : null));
        }

        TlsTransportFactory Transports(TlsListener tls, string listener) => new(tls.Options, _time, _loggers.CreateLogger<NetworkServer>())
        {
            OnFailure = (remote, reason) =>
                context.Audit?.OnAuthentication(remote, listener, clientId: null, "TLS", principal: null, reason),
        };
    }

    private List<NodeEndpoint> Advertised(bool isController) =>
        [.. _config.Listeners.Where(listener => listener.IsAdvertised && listener.IsController == isController).Select(Advertise)];

    // A second call waits for the first, because the files and ports are in use until then.
    private Task StopPartsAsync(bool isClean) =>
        Interlocked.Exchange(ref _isStopped, 1) == 0 ? Supervisor.Enter(() => StopOnceAsync(isClean)) : _stopped.Task;

    private async Task StopOnceAsync(bool isClean)
    {
        try
        {
            Supervisor.BeginStop();
            _observation.State = NodeState.PendingShutdown;
            NodeLog.Stopping(_logger, NodeId);
            await _services.Stops.StopAsync(isClean, _logger).WithoutHostPool();
            NodeLog.Stopped(_logger, NodeId);
        }
        finally
        {
            Supervisor.EndStop();
            _stopped.SetResult();
        }
    }
}
