using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.WebConsole;

namespace KafkaCompatBroker.Node;

/// <summary>Where a node answers HTTP, the console included: on a port of its own and, on request, on its plain listeners.</summary>
internal sealed class NodeHttp(ConsoleNode node, NetworkServer network) : IDisposable
{
    private ConsoleSite? _console;
    private HttpEndpoint? _handler;

    /// <summary>The port of its own; null when there is none.</summary>
    public IPEndPoint? Endpoint { get; private set; }

    public bool IsWanted => Config.Port is not null || Config.Console.IsOnKafkaListeners;

    private ObservationConfig Config => node.Config.Observation;

    /// <summary>Is told of every listener of Kafka before it is bound, and gives what is to answer there.</summary>
    public ListenerService Join(ListenerService kafka)
    {
        ListenerIdentity listener = kafka.Identity;
        if (listener.Kind != ApiListeners.Broker || !IsWanted) return kafka;
        node.Add(listener);
        return Config.Console.IsOnKafkaListeners && listener is { Sasl: null, Tls: null }
            ? kafka with { Handler = new SharedPort(kafka.Handler, this), Framing = Framing.SizedOrHttp } : kafka;
    }

    /// <summary>Before listeners accept. A port that is taken is no reason not to serve Kafka's clients.</summary>
    public void Open(NodePages pages, params IHttpSite[] sites)
    {
        _console = new(node);
        _handler = new(pages, [_console, new SerialSite(new ClusterMetricsSite(node)), .. sites], node.Logger);
        if (Config.Port is not { } port) return;
        TlsListener? tls = node.Https?.Tls;
        ListenerOptions listener = new()
        {
            Name = ConsoleNode.HttpListenerName,
            Host = Config.Host,
            Port = port,
            Framing = Framing.Http,
            IsAuxiliary = true,
            Unauthenticated = new(AuthenticationPoint.Never) { ConnectionsMax = 1024, GraceMs = 0 },
            Transports = tls is null ? null : new TlsTransportFactory(tls.Options, node.Time, node.Logger),
        };
        try
        {
            TcpListenerLoop loop = network.Bind(listener, _handler);
            Endpoint = loop.LocalEndPoint;
            loop.Start();
            if (node.Config.IsBroker && Config.Console.Mode != ConsoleMode.Off)
                NodeLog.ConsoleOpen(node.Logger, tls is null ? "http" : "https", Endpoint);
        }
        catch (SocketException cause)
        {
            NodeLog.NotObservable(node.Logger, ObservationConfig.ListenerProperty, $"{Config.Host}:{port}", cause.Message);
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
