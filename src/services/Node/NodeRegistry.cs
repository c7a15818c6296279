using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Tls;
using KafkaCompatBroker.Registry;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole;
using KafkaCompatBroker.WebConsole.Access;
using KafkaCompatBroker.WebConsole.Subjects;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Composes the Schema Registry of a broker, and serves it on listeners of its own. Until the first request it is only those.
/// </summary>
internal sealed partial class NodeRegistry(NodeFacade node, NetworkServer network, NodeProtection protection) : IOwnRegistry
{
    // Requests mostly wait for the topic, and many producers may start at once. The registry limits its own work.
    private const int RequestsAtOnce = 256;

    private readonly Lock _gate = new();
    private readonly List<TcpListenerLoop> _listeners = [];
    private volatile SchemaRegistry? _registry;
    private bool _isStopped;

    /// <summary>The bound address of the first listener; null before the start.</summary>
    public IPEndPoint? Endpoint => _listeners.FirstOrDefault()?.LocalEndPoint;

    public IRegistryTransport Unrestricted => new OwnTransport(this, new(
        HttpService.Console.Name,
        new(null, MetadataImage.Empty, node.Config.Registry.Topic, Principal.Anonymous, ClientAddress.Of(IPAddress.Loopback)),
        static (_, _) => { }));

    /// <summary>One of the registry's addresses as a listener with TLS; null if it has none.</summary>
    public static ListenerConfig? TlsListenerOf((string Host, int Port, bool HasTls) address) =>
        address.HasTls ? new(RegistryConfig.ListenerName, "SSL", address.Host, address.Port, null, null, IsController: false) : null;

    public NodeService CreateService()
    {
        RegistryMetrics metrics = new(() => _registry?.Statistics);
        return NodeService.Of("schema registry", () => Start(metrics), Stop) with { Metrics = [metrics] };
    }

    public IRegistryTransport For(Principal user, HttpRequest origin) => new OwnTransport(this, UserOf(user, origin, HttpService.Console));

    /// <inheritdoc cref="SchemaRegistry.FindProblemAsync"/>
    public async Task<string?> FindProblemAsync() => await (_registry ?? Open()).FindProblemAsync().WithoutHostPool();

    private void Start(RegistryMetrics metrics)
    {
        foreach ((string host, int port, bool hasTls) in node.Config.Registry.Listeners)
        {
            TlsListener? tls = TlsListenerOf((host, port, hasTls)) is { } secured ? protection.Of(secured).Tls : null;
            RegistryAccess access = new(node, tls);
            string name = _listeners.Count == 0 ? RegistryConfig.ListenerName : $"{RegistryConfig.ListenerName}-{_listeners.Count + 1}";
            ListenerOptions options = HttpServer.ListenerOf(name, host, port) with
            {
                Transports = tls is null ? null : new TlsTransportFactory(tls.Options, node.Time, node.Logger),
            };
            try
            {
                _listeners.Add(network.Bind(options, new HttpServer(RoutesOf(access, metrics), node.Time, node.Logger)));
            }
            catch (SocketException cause)
            {
                throw new BrokerStartException(
                    $"{RegistryConfig.ListenersProperty}: cannot listen on {host}:{port}: {cause.Message}", cause);
            }

            _listeners[^1].Start();
            Listening(node.Logger, hasTls ? "https" : "http", _listeners[^1].LocalEndPoint);
            HttpExposure.WarnOfRegistry(node, _listeners[^1].LocalEndPoint, !access.IsRequired, tls is { RequestsCertificates: true });
            if (!access.IsRequired) node.AddOpenPorts(HttpExposure.FindOpenRegistry(_listeners[^1].LocalEndPoint));
        }
    }

    private HttpRoute[] RoutesOf(RegistryAccess access, RegistryMetrics metrics)
    {
        // Look-ups have a queue of their own, which requests that wait for their turn to parse cannot fill.
        return
        [
            new("GET", "/{*path}", NewQueue(), RespondAsync) { When = SchemaRegistry.IsLookUp, Guard = GuardAsync },
            new("GET POST PUT DELETE", "/{*path}", NewQueue(), RespondAsync) { Guard = GuardAsync },
        ];

        RequestQueue NewQueue() => new(RequestsAtOnce, null, node.Time);

        // Keeps two kinds of requests out of the queue: those that fail to authenticate, and those that cost less than a change of thread.
        async Task<HttpResponse?> GuardAsync(HttpRequest request, CancellationToken cancellation)
        {
            (Principal? user, HttpResponse? response) = await access.AuthenticateAsync(request, cancellation).WithoutHostPool();
            response ??= _registry?.TryRespondAtOnce(request, RightsOf(user!, request));
            return response is null ? null : metrics.Count(response);
        }

        // The guard has just checked the credentials, so they are remembered.
        async Task<HttpResponse> RespondAsync(HttpRequest request, CancellationToken cancellation)
        {
            (Principal? user, HttpResponse? refusal) = await access.AuthenticateAsync(request, cancellation).WithoutHostPool();
            return metrics.Count(refusal ?? await (_registry ?? Open())
                .RespondAsync(request, UserOf(user!, request, HttpService.Registry), cancellation).WithoutHostPool());
        }
    }

    private SubjectRights RightsOf(Principal user, HttpRequest request) => ((IConsoleNode)node).RightsOf(user, request.RemoteAddress);

    private RegistryUser UserOf(Principal user, HttpRequest request, HttpService service) => new(
        $"{user.Text} {request.RemoteAddress}", RightsOf(user, request),
        (action, outcome) => node.Audit(service, request, user, action, outcome));

    private SchemaRegistry Open()
    {
        lock (_gate)
        {
            if (_isStopped) throw new OperationCanceledException("The broker is stopping.");
            return _registry ??=
                new(new(node.Config, node.ClusterId, () => node.Image, Connect, node.Time, node.Logger) { Work = node.SchemaWork });
        }
    }

    private PeerConnections Connect(string clientId) =>
        ((IConsoleNode)node).Connect(node.InterBroker with { Link = node.Config.Link }, clientId);

    private void Stop()
    {
        _listeners.ForEach(static listener => listener.Stop());
        lock (_gate)
        {
            _isStopped = true;
            _registry?.Dispose();
        }
    }

    [LoggerMessage(3104, LogLevel.Information, "The Schema Registry is at {Scheme}://{Endpoint}")]
    private static partial void Listening(ILogger logger, string scheme, IPEndPoint endpoint);

    private sealed class OwnTransport(NodeRegistry owner, RegistryUser user) : IRegistryTransport
    {
        public async Task<RegistryResponse> SendAsync(string method, string pathAndQuery, byte[]? body, CancellationToken cancellation)
        {
            HttpRequest request = new(method, pathAndQuery, new Dictionary<string, string>(), IPAddress.Loopback) { Body = body };
            HttpResponse response = await (owner._registry ?? owner.Open()).RespondAsync(request, user, cancellation).WithoutHostPool();
            using MemoryStream whole = new(response.Body.Sum(static piece => piece.Length));
            foreach (ReadOnlyMemory<byte> piece in response.Body) whole.Write(piece.Span);
            return new(response.Status, whole.GetBuffer());
        }
    }
}
