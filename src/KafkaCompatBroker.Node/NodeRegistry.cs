using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Registry;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.WebConsole.Access;
using KafkaCompatBroker.WebConsole.Cluster;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Composes the Schema Registry of a broker, and serves it on listeners of its own. Until the first request it is only those.
/// </summary>
internal sealed partial class NodeRegistry(ConsoleNode node, NetworkServer network, NodeProtection protection) : IRegistryTransport
{
    // Requests mostly wait for the topic, and many producers may start at once. The registry limits its own work.
    private const int RequestsAtOnce = 256;

    private readonly Lock _gate = new();
    private readonly List<TcpListenerLoop> _listeners = [];
    private volatile SchemaRegistry? _registry;
    private bool _isStopped;

    /// <summary>The bound address of the first listener; null before the start.</summary>
    public IPEndPoint? Endpoint => _listeners.FirstOrDefault()?.LocalEndPoint;

    public NodeService CreateService() => NodeService.Of("schema registry", Start, Stop);

    /// <summary>Serves a request of the console, which has authorized its user.</summary>
    public async Task<RegistryResponse> SendAsync(string method, string pathAndQuery, byte[]? body, CancellationToken cancellation)
    {
        HttpRequest request = new(method, pathAndQuery, new Dictionary<string, string>(), IPAddress.Loopback) { Body = body };
        HttpResponse response = await (_registry ?? Open()).RespondAsync(request, static _ => true, cancellation).ConfigureAwait(false);
        return new(response.Status, response.Body.Single());
    }

    private void Start()
    {
        foreach ((string host, int port, bool hasTls) in node.Config.Registry.Listeners)
        {
            TlsListener? tls = hasTls
                ? protection.Of(new(RegistryConfig.ListenerName, "SSL", host, port, null, null, IsController: false)).Tls : null;
            RegistryAccess access = new(node, tls);
            access.CheckUsable();
            string name = _listeners.Count == 0 ? RegistryConfig.ListenerName : $"{RegistryConfig.ListenerName}-{_listeners.Count + 1}";
            ListenerOptions options = HttpServer.ListenerOf(name, host, port) with
            {
                Transports = tls is null ? null : new TlsTransportFactory(tls.Options, node.Time, node.Logger),
            };
            try
            {
                _listeners.Add(network.Bind(options, new HttpServer([RouteOf(access)], node.Time, node.Logger)));
            }
            catch (SocketException cause)
            {
                throw new BrokerStartException(
                    $"{RegistryConfig.ListenersProperty}: cannot listen on {host}:{port}: {cause.Message}", cause);
            }

            _listeners[^1].Start();
            Listening(node.Logger, hasTls ? "https" : "http", _listeners[^1].LocalEndPoint);
            HttpExposure.WarnOfRegistry(node, _listeners[^1].LocalEndPoint, !access.IsRequired, tls is { RequestsCertificates: true });
        }
    }

    private HttpRoute RouteOf(RegistryAccess access)
    {
        RequestQueue queue = new(RequestsAtOnce, null, node.Time);
        return new("GET POST PUT DELETE", "/{*path}", queue, RespondAsync) { Guard = GuardAsync };

        // Keeps two kinds of requests out of the queue: those that fail to authenticate, and those that cost less than a change of thread.
        async Task<HttpResponse?> GuardAsync(HttpRequest request, CancellationToken cancellation)
        {
            (Principal? user, HttpResponse? refusal) = await access.AuthenticateAsync(request, cancellation).ConfigureAwait(false);
            return refusal ?? _registry?.TryRespondAtOnce(request, PermissionsOf(user!, request));
        }

        // The guard has just checked the credentials, so they are remembered.
        async Task<HttpResponse> RespondAsync(HttpRequest request, CancellationToken cancellation)
        {
            (Principal? user, HttpResponse? refusal) = await access.AuthenticateAsync(request, cancellation).ConfigureAwait(false);
            return refusal
                ?? await (_registry ?? Open()).RespondAsync(request, PermissionsOf(user!, request), cancellation).ConfigureAwait(false);
        }
    }

    private Predicate<AclOperation> PermissionsOf(Principal user, HttpRequest request) =>
        operation => node.IsAuthorized(user, request.RemoteAddress, operation, node.Config.Registry.Topic);

    private SchemaRegistry Open()
    {
        lock (_gate)
        {
            if (_isStopped) throw new OperationCanceledException("The broker is stopping.");
            return _registry ??= new(new(node.Config, node.ClusterId, () => node.Image, Connect, node.Time, node.Logger));
        }
    }

    private PeerConnections Connect(string clientId) =>
        ClusterLink.Connect(node, node.InterBroker with { Link = node.Config.Link }, clientId);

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
}
