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
}
