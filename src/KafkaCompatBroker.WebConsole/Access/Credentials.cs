using System.Buffers.Text;
using System.Text;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Checks a password or token that came by HTTP with the SASL mechanisms of a Kafka listener, inside this process.</summary>
internal static class Credentials
{
    /// <summary>Makes a client for each mechanism that takes a password.</summary>
    public static Func<ISaslClient>[] OfPassword(string user, string password) =>
    [
        () => new ScramClient(ScramHash.Sha512, user, password, NodeSecurity.NewNonce()),
        () => new ScramClient(ScramHash.Sha256, user, password, NodeSecurity.NewNonce()),
        () => new PlainClient(user, password),
    ];

    public static Func<ISaslClient>[] OfToken(string token) => [() => new OAuthClient(token, [])];

    /// <summary>Checks the Basic or Bearer credentials of an Authorization header. Null when no listener accepts them.</summary>
    public static SaslIdentity? Authenticate(IEnumerable<SaslListener> listeners, string authorization) =>
        listeners.SelectMany(listener => OfHeader(authorization).Select(client => Authenticate(listener, client())))
            .OfType<SaslIdentity>().FirstOrDefault();

    /// <summary>Runs the whole exchange. Null when the listener refuses the client or lacks its mechanism.</summary>
    public static SaslIdentity? Authenticate(SaslListener? listener, ISaslClient client)
    {
        if (listener?.Begin(client.Mechanism) is not { } exchange) return null;
        try
        {
            for (byte[]? message = client.First(); message is not null;)
            {
                // Not awaited: an issuer's new keys count from the next attempt on.
                _ = listener.PrepareFor(client.Mechanism, message);
                SaslStep step = exchange.Evaluate(message);
                if (step.Identity is not null || step.ErrorMessage is not null) return step.Identity;
                message = client.Next(step.Response);
            }
        }
        catch (FormatException)
        {
            // The client throws this when a server's message contains a refusal.
        }

        return null;
    }

    private static Func<ISaslClient>[] OfHeader(string header)
    {
        if (header.Split(' ', 2, StringSplitOptions.TrimEntries) is not [var scheme, { Length: > 0 } value]) return [];
        if (scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)) return OfToken(value);
        return scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) && Base64.IsValid(value)
            && Encoding.UTF8.GetString(Convert.FromBase64String(value)).Split(':', 2) is [{ Length: > 0 } user, { Length: > 0 } password]
            ? OfPassword(user, password) : [];
    }
}
