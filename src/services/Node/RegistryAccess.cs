using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Registry;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole;
using KafkaCompatBroker.WebConsole.Access;

namespace KafkaCompatBroker.Node;

/// <summary>Decides who may use one listener of the Schema Registry, and refuses others with the errors of its API. Thread-safe.</summary>
/// <param name="node">The broker.</param>
/// <param name="tls">Null for a listener without TLS.</param>
internal sealed class RegistryAccess(IConsoleNode node, TlsListener? tls)
{
    public bool IsRequired => node.Config.Registry.RequiresAuthentication ?? HttpAuthenticator.IsSecured(node);

    private IEnumerable<string> Mechanisms =>
        HttpAuthenticator.SaslListenersOf(node).SelectMany(static listener => listener.Sasl!.Mechanisms);

    /// <summary>The user of a request; or else the response that refuses the request.</summary>
    public async Task<(Principal? User, HttpResponse? Refusal)> AuthenticateAsync(HttpRequest request, CancellationToken cancellation)
    {
        // Other clients reach the registry under any name, such as that of a container.
        if (RequestOrigin.IsBrowser(request) && RequestOrigin.FindProblem(request, node.Config) is { } problem)
        {
            return Refuse(RegistryError.Forbidden, problem);
        }

        // While the broker starts, its users and ACLs may be those of an old snapshot.
        if ((!node.IsRunning && (IsRequired || node.Authorizer is not null))
            || (node.Config.Registry.RequiresAuthentication is null && HttpAuthenticator.MayYetBeSecured(node)))
        {
            return Refuse(RegistryError.Unavailable, "This broker is starting or stopping.");
        }

        try
        {
            Principal? user = await node.Authenticator.AuthenticateAsync(HttpService.Registry, request, tls, !IsRequired, cancellation)
                .WithoutHostPool();
            return user is not null ? (user, null) : Refuse(
                RegistryError.Unauthorized,
                request.Header("Authorization") is null && request.ClientCertificate is null
                    ? "The registry needs the password, token or certificate of a Kafka user."
                    : "The cluster does not accept these credentials. The log of the node says why.");
        }
        catch (RefusedCallException cause)
        {
            return Refuse(RegistryError.Unavailable, cause.Message);
        }

        (Principal?, HttpResponse?) Refuse(RegistryError error, string message)
        {
            HttpResponse refusal = SchemaRegistry.Refuse(request, new(error, message));
            return (null, error == RegistryError.Unauthorized && Mechanisms.Contains(SaslMechanisms.OAuth)
                ? refusal with { Headers = [.. refusal.Headers, "WWW-Authenticate: Bearer realm=\"Kafka\""] } : refusal);
        }
    }
}
