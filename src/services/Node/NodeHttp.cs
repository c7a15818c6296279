using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Tls;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.Node;

/// <summary>Serves the routes of a node's services: on a dedicated port and, if configured, on its PLAINTEXT listeners.</summary>
internal sealed class NodeHttp(NodeFacade node, NetworkServer network)
{
    public const string MetricsListenerName = "HTTP-METRICS";

    private const string Index = "/metrics\n/metrics/confluent\n/metrics/cluster\n/metrics/clients\n"
        + "/health/live\n/health/ready\n/health/stoppable\n/v1/broker-state\n";

    private HttpServer? _server;

    /// <summary>The dedicated HTTP endpoint; null when there is none.</summary>
    public IPEndPoint? Endpoint { get; private set; }

    /// <summary>The address of the console at <see cref="Endpoint"/>; null when it is not served there.</summary>
    public string? ConsoleUrl { get; private set; }

    public MetricsGuard Guard { get; } = new(node);

    private ObservationConfig Config => node.Config.Observation;

    public static bool IsEnabled(ObservationConfig config) =>
        config.Port is not null || config.MetricsListener.Port is not null || config.Console.IsOnKafkaListeners;

    /// <summary>The dedicated endpoint as a listener with TLS; null if it has none.</summary>
    public static ListenerConfig? TlsListenerOf(ObservationConfig config) => config is { Console.HasTls: true, Port: { } port }
        ? new(NodeFacade.HttpListenerName, "SSL", config.Host, port, null, null, IsController: false) : null;

    /// <summary>
    /// Called for every Kafka listener before it is bound. Returns the service for that listener, which may also serve HTTP.
    /// </summary>
    public ListenerService Join(ListenerService kafka)
    {
        ListenerIdentity listener = kafka.Identity;

        // Also without HTTP: the Schema Registry has its own listeners, and decides by these whether clients must authenticate.
        if (listener.Kind == ApiListeners.Broker || !node.Config.IsBroker) node.Add(listener);
        return IsShared(listener) ? kafka with { Handler = new SharedPort(kafka.Handler, this) } : kafka;
    }

    /// <summary>Makes routes that show metrics require authentication where the node needs it.</summary>
    public IEnumerable<HttpRoute> GuardMetrics(IEnumerable<HttpRoute> routes) =>
        routes.Select(route => route with { Guard = Guard.CheckAsync });

    /// <summary>Call it before the listeners accept connections. If the HTTP port is in use, the node still serves Kafka clients.</summary>
    public void Open(HttpRoute[] routes)
    {
        HttpRoute index = new("GET", "/", static _ => HttpResponse.Of(200, Index));
        _server = new([.. routes, index], node.Time, node.Logger);
        if (Config.Port is { } port) Listen(port, _server);
        IEnumerable<IPEndPoint> shared =
            node.Listeners.Where(IsShared).Select(listener => node.Endpoints.GetValueOrDefault(listener.Name)).OfType<IPEndPoint>();
        IPEndPoint[] endpoints = [.. Endpoint is null ? shared : shared.Prepend(Endpoint)];
        IPEndPoint? metricsOnly = ListenForScrapes(routes);
        HttpExposure.Warn(node, endpoints, metricsOnly);
        node.AddOpenPorts(HttpExposure.FindOpen(node, endpoints, metricsOnly));
    }

    private bool IsShared(ListenerIdentity listener) =>
        Config.Console.IsOnKafkaListeners && listener is { Kind: ApiListeners.Broker, Sasl: null, Tls: null };

    private void Listen(int port, HttpServer server)
    {
        TlsListener? tls = node.Https?.Tls;
        ListenerOptions listener = HttpServer.ListenerOf(NodeFacade.HttpListenerName, Config.Host, port) with
        {
            Transports = tls is null ? null : new TlsTransportFactory(tls.Options, node.Time, node.Logger),
        };
        try
        {
            TcpListenerLoop loop = network.Bind(listener, server);
            Endpoint = loop.LocalEndPoint;
            loop.Start();
            if (node.Config.IsBroker && Config.Console.Mode != ConsoleMode.Off)
            {
                ConsoleUrl = $"{(tls is null ? "http" : "https")}://{Endpoint}/";
                NodeLog.ConsoleOpen(node.Logger, ConsoleUrl);
            }
        }
        catch (SocketException cause)
        {
            NodeLog.NotObservable(node.Logger, ObservationConfig.ListenerProperty.Name, $"{Config.Host}:{port}", cause.Message);
        }
    }

    private IPEndPoint? ListenForScrapes(HttpRoute[] routes)
    {
        if (Config.MetricsListener is not (var host, { } port)) return null;
        HttpServer server = new([.. routes.Where(static route => route.Template == "/metrics")], node.Time, node.Logger);
        try
        {
            TcpListenerLoop loop = network.Bind(HttpServer.ListenerOf(MetricsListenerName, host, port), server);
            loop.Start();
            return loop.LocalEndPoint;
        }
        catch (SocketException cause)
        {
            NodeLog.NotObservable(node.Logger, ObservationConfig.MetricsListenerProperty.Name, $"{host}:{port}", cause.Message);
            return null;
        }
    }

    private sealed class SharedPort(IConnectionHandler kafka, NodeHttp http) : IConnectionHandler
    {
        public void OnOpened(Connection connection) => kafka.OnOpened(connection);

        public IStreamHandler? ChooseStreamHandler(ReadOnlySpan<byte> firstBytes) =>
            HttpServer.Recognizes(firstBytes) ? http._server : null;

        public bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame) => kafka.OnFrame(connection, frame);

        public void OnClosed(Connection connection, CloseReason reason) => kafka.OnClosed(connection, reason);
    }
}
