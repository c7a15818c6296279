using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Observability;
using KafkaCompatBroker.Broker.WebConsole;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.Broker;

/// <summary>Where a node answers HTTP, the console included: on a port of its own and, on request, on its plain listeners.</summary>
internal sealed class NodeHttp(ConsoleNode node, NodeProtection protection) : IDisposable
{
    private const string ListenerName = "HTTP";

    private ConsoleSite? _console;
    private HttpEndpoint? _handler;

    /// <summary>The port of its own; null when there is none.</summary>
    public IPEndPoint? Endpoint { get; private set; }

    public bool IsWanted => Config.Port is not null || Config.Console.IsOnKafkaListeners;

    private ObservationConfig Config => node.Config.Observation;

    /// <summary>Is told of every listener of Kafka before it is bound, and gives what is to answer there.</summary>
    public ListenerService Join(ListenerIdentity listener, ListenerService kafka)
    {
        if (listener.Kind != ApiListeners.Broker || !IsWanted) return kafka;
        node.Listeners[listener.Name] = listener;
        return Config.Console.IsOnKafkaListeners && listener is { Sasl: null, Tls: null }
            ? kafka with { Handler = new SharedPort(kafka.Handler, this), Framing = Framing.SizedOrHttp } : kafka;
    }

    /// <summary>Before listeners accept. A port that is taken is no reason not to serve Kafka's clients.</summary>
    public void Open(NodePages pages, ClientMetrics clients, params IHttpSite[] sites)
    {
        ConsoleNode open = node with
        {
            WriteClientMetrics = clients.WriteAsync,
            Https = Config is { Console.HasTls: true, Port: { } secured }
                ? protection.Of(new(ListenerName, "SSL", Config.Host, secured, null, null, IsController: false)) : null,
            OwnWay = new(() => new(node.Config.InterBrokerListener, protection.AtBrokers()), LazyThreadSafetyMode.PublicationOnly),
        };
        _console = new(open);
        _handler = new(pages, [_console, new SerialSite(new ClusterMetricsSite(open)), .. sites], node.Logger);
        if (Config.Port is not { } port) return;
        TlsListener? tls = open.Https?.Tls;
        ListenerOptions listener = new()
        {
            Name = ListenerName,
            Host = Config.Host,
            Port = port,
            Framing = Framing.Http,
            IsOfController = true,
            Transports = tls is null ? null : new TlsTransportFactory(tls.Options, node.Time, node.Logger),
        };
        try
        {
            TcpListenerLoop loop = node.Network.Bind(listener, _handler);
            Endpoint = loop.LocalEndPoint;
            loop.Start();
            if (node.Config.IsBroker && Config.Console.Mode != ConsoleMode.Off)
                BrokerLog.ConsoleOpen(node.Logger, tls is null ? "http" : "https", Endpoint);
        }
        catch (SocketException cause)
        {
            BrokerLog.NotObservable(node.Logger, ObservationConfig.ListenerProperty, $"{Config.Host}:{port}", cause.Message);
        }
    }

    public void Dispose() => _console?.Dispose();

    private sealed class SharedPort(IConnectionHandler kafka, NodeHttp http) : IConnectionHandler
    {
        public void OnOpened(Connection connection) => kafka.OnOpened(connection);

        public bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame) =>
            (connection.Framing == Framing.Http ? http._handler! : kafka).OnFrame(connection, frame);

        public void OnClosed(Connection connection, CloseReason reason) => kafka.OnClosed(connection, reason);
    }
}
