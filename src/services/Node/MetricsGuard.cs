using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole;
using KafkaCompatBroker.WebConsole.Access;

namespace KafkaCompatBroker.Node;

/// <summary>Requires an authenticated user with Describe on the cluster for metrics, because they name all topics and groups.</summary>
internal sealed class MetricsGuard(IConsoleNode node)
{
    private static HttpResponse Unauthorized => HttpResponse.Of(
        401,
        "Metrics need the password, token or certificate of a Kafka user; the log of the node says why one is refused. To serve them "
        + $"to everybody, set {ObservationConfig.MetricsAuthenticationProperty}=false.\n") with
    { Headers = ["WWW-Authenticate: Basic realm=\"Kafka\", charset=\"UTF-8\""] };

    private bool? IsRequired => node.Config.Observation.MetricsRequireAuthentication;

    /// <summary>Whether a request may see the names of topics and groups without authentication.</summary>
    public bool IsOpenTo(HttpRequest request) => !IsRequired
        ?? (request.Listener == NodeHttp.MetricsListenerName || RequestOrigin.IsThisMachine(request)
            || !(HttpAuthenticator.MayYetBeSecured(node) || HttpAuthenticator.IsSecured(node)));

    /// <inheritdoc cref="HttpGuard"/>
    public async Task<HttpResponse?> CheckAsync(HttpRequest request, CancellationToken cancellation)
    {
        if (IsOpenTo(request)) return null;
        if (IsRequired is null && !HttpAuthenticator.IsSecured(node)) return HttpResponse.Of(503, "This node is starting or stopping.\n");
        try
        {
            Principal? user = await node.Authenticator
                .AuthenticateAsync(HttpService.Metrics, request, node.Https?.Tls, allowsAnonymous: false, cancellation).WithoutHostPool();
            if (user is null) return Unauthorized;
            if (IsAuthorized(user, request.RemoteAddress)) return null;
            node.Audit(HttpService.Metrics, request, user, new("read-metrics", $"cluster:{AclNames.Cluster}"), AuditOutcome.Denied);
            return HttpResponse.Of(403, "Metrics need Describe on the cluster.\n");
        }
        catch (RefusedCallException cause)
        {
            return HttpResponse.Of((int)cause.Status, $"{cause.Message}\n");
        }
    }

    // While the node starts, its ACLs may be those of an old snapshot.
    private bool IsAuthorized(Principal user, IPAddress host) => node.Authorizer is not { } rules || rules.IsSuperUserByName(user)
        || (node is { IsRunning: true, Image: var image } && rules.Decide(
            image.AclIndex, rules.IdentityOf(image, user), ClientAddress.Of(host), AclOperation.Describe, AclResourceType.Cluster,
            AclNames.Cluster).IsAllowed);
}
