using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.WebConsole;
using KafkaCompatBroker.WebConsole.Access;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Requires authentication for metrics: Basic or Bearer credentials that a SASL listener of this node accepts, or a client certificate. The
/// user needs Describe on the cluster, because metrics name all topics and groups.
/// </summary>
internal sealed partial class MetricsGuard
{
    // A check of a SCRAM password takes some milliseconds, and a scraper sends it every few seconds.
    private const double ProcessorShare = 0.1;

    private readonly IConsoleNode _node;
    private readonly Func<IEnumerable<SaslListener>> _listeners;
    private readonly RequestQueue _attempts;

    /// <param name="node">Supplies the ACLs.</param>
    /// <param name="listeners">Supplies the current SASL listeners, whose users may authenticate.</param>
    /// <exception cref="BrokerConfigException">No client could authenticate.</exception>
    public MetricsGuard(IConsoleNode node, Func<IEnumerable<SaslListener>> listeners)
    {
        _node = node;
        _listeners = listeners;
        _attempts = new(concurrency: 1, ProcessorShare, node.Time);
        NodeProtection.RequireWayToAuthenticate(listeners(), node.Https);
    }

    private static HttpResponse Unauthorized => HttpResponse.Of(401, "Metrics need the password, token or certificate of a Kafka user.\n")
        with
    { Headers = ["WWW-Authenticate: Basic realm=\"Kafka\", charset=\"UTF-8\""] };

    /// <inheritdoc cref="HttpGuard"/>
    public Task<HttpResponse?> CheckAsync(HttpRequest request, CancellationToken cancellation) =>
        request.ClientCertificate is null && request.Header("Authorization") is null
            ? Task.FromResult<HttpResponse?>(Unauthorized)
            : _attempts.RunAsync(request, (queued, _) => AuthenticateAsync(queued), cancellation);

    private async Task<HttpResponse?> AuthenticateAsync(HttpRequest request)
    {
        Principal? user = Identify(request);
        _node.AuditAuthentication("metrics", user, request.RemoteAddress);
        if (user is not null)
        {
            return IsAuthorized(user, request.RemoteAddress) ? null : HttpResponse.Of(403, "Metrics need Describe on the cluster.\n");
        }

        AuthenticationFailed(_node.Logger, request.RemoteAddress);

        // The delay holds the queue's only slot and cannot be cancelled, so it slows down all password guessing.
        TimeSpan delay = _listeners().Select(static sasl => sasl.FailureDelay).DefaultIfEmpty().Max();
        await Task.Delay(delay, _node.Time).ConfigureAwait(false);
        return Unauthorized;
    }

    private Principal? Identify(HttpRequest request)
    {
        if (request.Header("Authorization") is not { } header) return _node.Https?.Tls?.PrincipalOf(request.ClientCertificate);
        return Credentials.Authenticate(_listeners(), header) is { } identity ? new(Principal.UserType, identity.Name) : null;
    }

    // While the node starts, its ACLs may be those of an old snapshot.
    private bool IsAuthorized(Principal user, IPAddress host) => _node.Authorizer is not { } rules || rules.IsSuperUser(user.Text)
        || (_node.IsRunning && rules.Decide(
            _node.Image.AclIndex, user.Text, ClientAddress.Of(host), AclOperation.Describe, AclResourceType.Cluster, AclNames.Cluster)
            .IsAllowed);

    [LoggerMessage(662, LogLevel.Warning, "Failed authentication with /{Host} for metrics")]
    private static partial void AuthenticationFailed(ILogger logger, IPAddress host);
}
