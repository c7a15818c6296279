using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Registry;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.WebConsole;
using KafkaCompatBroker.WebConsole.Access;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Authenticates the clients of one listener of the Schema Registry: by Basic or Bearer credentials that a SASL listener of this broker
/// accepts, or by their certificates. Thread-safe.
/// </summary>
/// <param name="node">The broker.</param>
/// <param name="tls">Null for a listener without TLS.</param>
internal sealed partial class RegistryAccess(IConsoleNode node, TlsListener? tls)
{
    // Clients send their password with every request, and checking it with SCRAM takes milliseconds.
    private const int RememberedMax = 1_000;
    private const long RememberedMs = 10_000;
    private const double ProcessorShare = 0.25;

    private readonly ConcurrentDictionary<string, RememberedUser> _remembered = new();
    private readonly RequestQueue _attempts = new(concurrency: 1, ProcessorShare, node.Time);

    // Closed listeners count, too: one that is being moved must not open the registry for a moment.
    public bool IsRequired => node.Config.Registry.RequiresAuthentication ?? (node.Authorizer is not null
        || node.Listeners.Any(static listener => listener.Sasl is not null || listener.Tls is { RequestsCertificates: true }));

    private IEnumerable<SaslListener> SaslListeners =>
        node.Listeners.Where(listener => node.Endpoints.ContainsKey(listener.Name)).Select(static open => open.Sasl).OfType<SaslListener>();

    /// <exception cref="BrokerConfigException">Authentication is required, and no client could authenticate.</exception>
    public void CheckUsable()
    {
        bool takesCredentials =
            SaslListeners.SelectMany(static sasl => sasl.Mechanisms).Any(static name => name != SaslMechanisms.Kerberos);
        if (!IsRequired || takesCredentials || tls is { RequestsCertificates: true }) return;
        throw new BrokerConfigException(
            $"{RegistryConfig.ListenersProperty}: clients must authenticate, but none could. Add a listener with PLAIN, SCRAM or "
            + $"OAUTHBEARER, use https with ssl.client.auth, or set {RegistryConfig.AuthenticationProperty}=false.");
    }

    /// <summary>The user of a request; or else the response that refuses the request.</summary>
    public async Task<(Principal? User, HttpResponse? Refusal)> AuthenticateAsync(HttpRequest request, CancellationToken cancellation)
    {
        // Other clients reach the registry under any name, such as that of a container.
        bool isBrowser =
            request.Header("Origin") is not null || request.Header("User-Agent")?.StartsWith("Mozilla/", StringComparison.Ordinal) == true;
        if (isBrowser && RequestOrigin.FindProblem(request, node.Config) is { } problem) return Refuse(RegistryError.Forbidden, problem);

        // While the broker starts, its users and ACLs may be those of an old snapshot.
        if (!node.IsRunning && (IsRequired || node.Authorizer is not null))
        {
            return Refuse(RegistryError.Unavailable, "This broker is starting or stopping.");
        }

        if (request.Header("Authorization") is { } header && SaslListeners.Any())
        {
            string key = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(header)));
            Principal? user = Recall(key);
            HttpResponse? refusal = user is not null ? null : await _attempts.RunAsync(
                request,
                async (_, _) => (user = Recall(key) ?? await CheckAsync(header, key, request.RemoteAddress).ConfigureAwait(false)) is null
                    ? Refuse(RegistryError.Unauthorized, "The cluster does not accept these credentials.").Refusal : null,
                cancellation).ConfigureAwait(false);
            return (user, refusal);
        }

        if (request.ClientCertificate is { } certificate && tls?.PrincipalOf(certificate) is { } named) return (named, null);
        return IsRequired
            ? Refuse(RegistryError.Unauthorized, "The registry needs the password, token or certificate of a Kafka user.")
            : (Principal.Anonymous, null);

        (Principal?, HttpResponse? Refusal) Refuse(RegistryError error, string message) =>
            (null, SchemaRegistry.Refuse(request, new(error, message)));
    }

    private Principal? Recall(string key) =>
        _remembered.TryGetValue(key, out RememberedUser? known) && node.NowMs < known.EndsAtMs && known.Users == node.Image.ScramCredentials
            ? known.Principal : null;

    private async Task<Principal?> CheckAsync(string header, string key, IPAddress host)
    {
        object users = node.Image.ScramCredentials;
        if (Credentials.Authenticate(SaslListeners, header) is { } identity)
        {
            if (_remembered.Count >= RememberedMax) _remembered.Clear();
            Principal user = new(Principal.UserType, identity.Name);
            _remembered[key] = new(user, Math.Min(node.NowMs + RememberedMs, identity.EndsAtMs ?? long.MaxValue), users);
            return user;
        }

        AuthenticationFailed(node.Logger, host);

        // The delay holds the queue's only slot and cannot be cancelled, so it slows down all password guessing.
        await Task.Delay(SaslListeners.Select(static sasl => sasl.FailureDelay).DefaultIfEmpty().Max(), node.Time).ConfigureAwait(false);
        return null;
    }

    [LoggerMessage(3103, LogLevel.Warning, "Failed authentication with /{Host} for the Schema Registry")]
    private static partial void AuthenticationFailed(ILogger logger, IPAddress host);

    /// <summary>Credentials that were accepted while the cluster had the given SCRAM users.</summary>
    private sealed record RememberedUser(Principal Principal, long EndsAtMs, object Users);
}
