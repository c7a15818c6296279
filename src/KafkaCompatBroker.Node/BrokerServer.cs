using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Net;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Handlers.Configs;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Controller;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.WebConsole;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// One node, composed without dependency injection. <see cref="StartPartsAsync"/> defines the startup order; shutdown runs in reverse. No
/// state is process-wide, so several nodes may run in one process, on any ports.
/// </summary>
public sealed class BrokerServer : IAsyncDisposable
{
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    private readonly BrokerConfig _config;
    private readonly LoggerLevels _loggerLevels = new();
    private readonly LeveledLoggers _loggers;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly MetadataPublisher _publisher = new();
    private readonly NodeProtection _protection;
    private readonly NodeServices _services = new();
    private readonly NodeObservation _observation;
    private readonly RecentWarnings _warnings;
    private NodeHttp? _http;
    private NodeListeners? _listeners;
    private ActiveController? _controller;
    private readonly Uuid _incarnationId = RandomId.Next();
    private BrokerRole? _broker;
    private int _isStopped;

    private BrokerServer(BrokerConfig config, ILoggerFactory loggers, TimeProvider time)
    {
        _config = config;
        foreach ((string name, LogLevel level) in config.Observation.Levels) _loggerLevels.Set(name, level);
        _warnings = new RecentWarnings(loggers, time);
        _loggers = new LeveledLoggers(_warnings, _loggerLevels, time);
        _logger = _loggers.CreateLogger(NodeContext.LogCategory);
        _time = time;
        _protection = new NodeProtection(config, () => _publisher.Image, time, reason => NodeLog.ProtectionRefused(_logger, reason));
        _observation = new NodeObservation(config.Observation, time, _loggers, _logger);
    }

    public int NodeId => _config.NodeId;

    public string ClusterId { get; private set; } = "";

    /// <summary>Bound addresses by listener name, with the ports that the kernel chose for port 0.</summary>
    public IReadOnlyDictionary<string, IPEndPoint> Endpoints => _listeners?.Endpoints ?? new Dictionary<string, IPEndPoint>();

    /// <summary>The HTTP endpoint for metrics and health checks; null when there is none.</summary>
    public IPEndPoint? HttpEndpoint => _http?.Endpoint;

    /// <summary>The number of delayed fetches, which are waiting for records.</summary>
    public int DelayedFetchCount => _broker?.WaitingFetches.Count ?? 0;

    /// <summary>Whether the node has been stopped or killed, or is being stopped.</summary>
    public bool IsStopped => Volatile.Read(ref _isStopped) != 0;

    /// <summary>Completes with the cause when the node has a fatal error and must be stopped.</summary>
    public Task<Exception> Failure => _services.Failure;

    /// <summary>Starts a node. It serves requests when the task completes.</summary>
    /// <param name="config">The node's properties.</param>
    /// <param name="loggers">The logger factory for the node.</param>
    /// <param name="time">Null for the system's clock.</param>
    /// <param name="beforeServing">Runs on a broker that has joined the cluster, before it accepts clients and reports ready.</param>
    /// <param name="token">Cancels the start.</param>
    /// <exception cref="BrokerStartException">The node cannot start until the operator fixes what the message describes.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled first; everything is stopped again.</exception>
    public static async Task<BrokerServer> StartAsync(
        BrokerConfig config, ILoggerFactory loggers, TimeProvider? time = null,
        Func<BrokerServer, CancellationToken, Task>? beforeServing = null, CancellationToken token = default)
    {
        BrokerServer server = new(config, loggers, time ?? TimeProvider.System);
        try
        {
            await server.StartUnlessFailedAsync(beforeServing, token).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.StopPartsAsync(isClean: server._broker is { AreLogsOpen: true }).ConfigureAwait(false);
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
        _controller!.CreateTopicsAsync(request, token);

    public async ValueTask DisposeAsync() => await StopAsync().ConfigureAwait(false);

    /// <summary>Startup waits for the metadata log, which may fail in the meantime, for example on a record of a newer release.</summary>
    private async Task StartUnlessFailedAsync(Func<BrokerServer, CancellationToken, Task>? beforeServing, CancellationToken token)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task starting = StartPartsAsync(beforeServing, abort.Token);
        if (await Task.WhenAny(starting, Failure).ConfigureAwait(false) == starting && !Failure.IsCompleted)
        {
            await starting.ConfigureAwait(false);
            return;
        }

        await abort.CancelAsync().ConfigureAwait(false);
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Exception cause = await Failure.ConfigureAwait(false);
        throw new BrokerStartException(cause.Message, cause);
    }

    private async Task StartPartsAsync(Func<BrokerServer, CancellationToken, Task>? beforeServing, CancellationToken token)
    {
        NodeDirectories directories = NodeDirectories.Open(_config, _time, _loggers);
        ClusterId = directories.ClusterId;
        // A broker that never registered has not changed its logs, so the previous broker epoch still applies.
        _services.Stops.Add("logs", isClean => directories.Logs.Close(
            isClean, _broker is { BrokerEpoch: >= 0 } ? _broker.BrokerEpoch : directories.PreviousEpoch));
        TimerQueue timers = new(_time);
        _services.Stops.Add("timers", _ => timers.Dispose());
        MetadataPublisher publisher = _publisher;
        publisher.Lane = new PublishingLane(_services.Fail);
        _services.Stops.Add("images", _ => publisher.Lane.Dispose());
        if (_protection.FindUnauthenticatedListeners() is { Count: > 0 } open) NodeLog.Unprotected(_logger, string.Join(", ", open));
        QuorumEndpoints endpoints = ConfiguredControllers();
        RaftTransport transport = new(endpoints, ClusterId, NodeId, RaftTransportOptions.From(_config.Values));
        _services.Stops.Add("connections to the quorum", _ => transport.Dispose());
        MetadataLog metadataLog = OpenMetadataLog(directories);
        _services.Stops.Add("metadata log", isClean => metadataLog.Close(isClean));
        ClientQuotas quotas = new(_config.Values, timers, _time);
        quotas.Follow(publisher);
        ClusterView cluster = new(NodeId, ClusterId, _config.Resolver, publisher, metadataLog);

        Authorizer authorizer = Authorizer.From(_config.Resolver, publisher, () => metadataLog.InitialHighWatermark, _loggers);
        HandlerTable brokers = new(ApiListeners.Broker, authorizer);
        HandlerTable controllers = new(ApiListeners.Controller, authorizer);
        ControllerShell? shell = _config.IsController
            ? AddController(metadataLog, cluster, publisher, endpoints, quotas, controllers) : null;
        ActiveController controller = FindController(shell, endpoints, brokers, controllers);
        _controller = controller;
        TopicCreation creation = new(controller, cluster, brokers, _time, _logger);
        AdministrationHandlers administration = new(
            cluster, controller, creation, new LoggerConfigs(NodeId, _loggerLevels), _observation.Clients, _time);
        administration.AddToBroker(brokers);
        if (shell is not null) administration.AddToController(controllers, new LocalController(shell));
        NodeContext context = new(_config, timers, _loggers, _protection, _observation, _services);
        if (_config.IsBroker) _broker = new BrokerRole(context, directories, cluster, controller, brokers, creation);
        if (shell is not null) _observation.Watch(shell, cluster, publisher);
        _observation.Watch(
            new QuorumMetrics(metadataLog, transport.Traffic, _config.IsController, _time), new DirectoryMetrics(directories.Logs),
            new QuotaMetrics(quotas));
        BindListeners(context, cluster, metadataLog, quotas, brokers, controllers);
        IDisposable certificateWatch = _protection.WatchCertificates();
        _services.Stops.Add("certificate watch", _ => certificateWatch.Dispose());

        transport.OwnEndpoints = OwnAddress.Of(_config, Endpoints, endpoints.Find(NodeId));
        ControllerActivation activation = new(
            shell, endpoints, metadataLog.BootstrapRecords, NodeId, _loggers.CreateLogger<ControllerShell>());
        MetadataStateMachine machine = new(
            shell is null ? publisher.Publish : shell.Publish, activation.LeadershipChanged,
            _config.Values.Boolean("unstable.feature.versions.enable"));
        await JoinAsync(metadataLog, machine, transport, token).ConfigureAwait(false);
        if (shell is not null) StartController(shell, controller, cluster, timers, transport.OwnEndpoints);
        if (_broker is not null)
        {
            await _broker.StartAsync(publisher, _incarnationId, Advertised(isController: false), Endpoints, token).ConfigureAwait(false);
            administration.RecentlyFenced.Follow(publisher);
            if (beforeServing is not null) await beforeServing(this, token).ConfigureAwait(false);
            _listeners.Start(isController: false);
            _listeners.Follow(publisher);
            NodeLog.Running(_logger, NodeId);
        }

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
        _services.Stops.Add("watch over brokers", _ => watch.Stop());
        if (_config.Failures.FencesEarly) watch.Start();
        new QuorumHandlers(shell, cluster, metadataLog, endpoints, quotas, watch).AddTo(controllers);
        return shell;
    }

    /// <summary>Creates the channels to the active controller, for this node's own requests and for forwarded client requests.</summary>
    private ActiveController FindController(
        ControllerShell? shell, QuorumEndpoints endpoints, HandlerTable brokers, HandlerTable controllers)
    {
        ControllerChannel lifecycle = new(endpoints, NodeId, $"broker-{NodeId}-heartbeat", _time);
        ControllerChannel requests = new(endpoints, NodeId, $"broker-{NodeId}-forwarding", _time);
        _services.Stops.Add("connections to controllers", _ =>
        {
            lifecycle.Dispose();
            requests.Dispose();
        });
        TimeSpan requestTimeout = TimeSpan.FromMilliseconds(_config.Values.Int("request.timeout.ms"));
        ControllerHandlers.Forward(brokers, requests, shell is null ? null : controllers, requestTimeout);
        // Half of the session timeout, so that a lost heartbeat leaves time for another.
        TimeSpan heartbeatTimeout = TimeSpan.FromMilliseconds(_config.Values.Int("broker.session.timeout.ms") / 2.0);
        return new ActiveController(shell, lifecycle, requests, heartbeatTimeout, requestTimeout);
    }

    /// <summary>Joins the quorum, as a voter or as an observer.</summary>
    private async Task JoinAsync(MetadataLog metadataLog, IMetadataStateMachine machine, RaftTransport transport, CancellationToken token)
    {
        metadataLog.Start(machine, _services.Fail, transport);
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
        PeriodicControllerTasks periodicTasks = new(shell, timers, _config.Values, _logger);
        _services.Stops.Add("controller's periodic tasks", _ => periodicTasks.Stop());
        periodicTasks.Start();
        _listeners!.Start(isController: true);
        _listeners.StartWithAcls(_publisher, _incarnationId);
        ControllerRegistration registration = new(controller, cluster, _time, _logger);
        _services.Stops.Add("registration of the controller", _ => registration.Dispose());
        registration.Start(_incarnationId, [.. Advertised(isController: true).Select(endpoint => OwnAddress.Correct(endpoint, own))]);
        NodeLog.ControllerRunning(_logger, NodeId);
    }

    private QuorumEndpoints ConfiguredControllers() => OpenOrFailStartup(() => new QuorumEndpoints(
        QuorumAddresses.ParseVoters(_config.QuorumVoters), _config.QuorumBootstrapServers, _config.ControllerListener,
        _protection.ForControllerConnections(), _config.Link));

    private MetadataLog OpenMetadataLog(NodeDirectories directories) => OpenOrFailStartup(() =>
    {
        MetadataLogOptions options = MetadataLogOptions.From(_config.Values, directories.Metadata.Id);
        return MetadataLog.Open(options, directories.Logs, directories.Metadata, _time, _loggers.CreateLogger(MetadataLog.LogCategory));
    });

    private static T OpenOrFailStartup<T>(Func<T> open)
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

    [MemberNotNull(nameof(_listeners))]
    private void BindListeners(
        NodeContext context, ClusterView cluster, IQuorumView quorum, ClientQuotas quotas, HandlerTable brokers, HandlerTable controllers)
    {
        Meter meter = new(ObservationConfig.SourceName);
        _services.Stops.Add("meter", _ => meter.Dispose());
        ActivitySource spans = new(ObservationConfig.SourceName);
        _services.Stops.Add("spans", _ => spans.Dispose());
        NetworkServer network = new(_config.NetworkOptions(), _time, meter, _loggers.CreateLogger<NetworkServer>());
        _services.Stops.Add("network", isClean => network.StopAsync(isClean ? DrainTimeout : TimeSpan.Zero));
        _broker?.WatchDisks(network);
        new ConnectionQuotas(_config, _publisher, network).Start();
        RequestMetrics metrics = _observation.WatchRequests(meter, spans);
        foreach (HandlerTable table in (HandlerTable[])[brokers, controllers])
        {
            table.Add(new ApiVersionsHandler(table, cluster, ClusterId, NodeId));
        }

        ConsoleNode node = new(context, cluster, network, () => Endpoints, brokers.Authorizer, _warnings);
        NodeHttp http = _http = new(node, network);
        _services.Stops.Add("console", _ => http.Dispose());
        NodeListeners listeners = new(_config, network, Serve, _logger);
        _services.Stops.Add("listeners", _ => listeners.Stop());
        listeners.Bind();
        _listeners = listeners;
        _observation.Watch([.. _services.Metrics]);
        _observation.Open(http, network, meter, cluster, quorum, _controller!);

        ListenerService Serve(ListenerConfig listener)
        {
            HandlerTable table = listener.IsController ? controllers : brokers;
            ListenerIdentity identity = _protection.Of(listener);
            return http.Join(new(
                identity,
                new RequestDispatcher(table, identity, _time, metrics, quotas, _loggers.CreateLogger<RequestDispatcher>()),
                identity.Tls is { } tls ? new TlsTransportFactory(tls.Options, _time, _loggers.CreateLogger<NetworkServer>()) : null));
        }
    }

    private List<NodeEndpoint> Advertised(bool isController) =>
    [
        .. _config.Listeners.Where(listener => listener.IsAdvertised && listener.IsController == isController).Select(listener =>
            listener.Advertise(Endpoints[listener.Name].Port)),
    ];

    private async Task StopPartsAsync(bool isClean)
    {
        if (Interlocked.Exchange(ref _isStopped, 1) != 0) return;

        _observation.Health.State = NodeState.PendingShutdown;
        NodeLog.Stopping(_logger, NodeId);
        await _services.Stops.StopAsync(isClean, _logger).ConfigureAwait(false);
        NodeLog.Stopped(_logger, NodeId);
    }
}
