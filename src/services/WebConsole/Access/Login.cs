using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Credentials that the SASL mechanism of a Kafka listener has accepted, inside this process.</summary>
/// <param name="Sasl">Of that listener.</param>
/// <param name="NewClient">Holds the password or token.</param>
/// <param name="Users">Those of the listener at the time.</param>
/// <param name="RenewAtMs">The monotonic time at which the listener demands a new authentication.</param>
/// <param name="EndsAtMs">The Unix time at which the credentials expire.</param>
internal sealed record Login(
    Principal Principal, SaslListener Sasl, Func<ISaslClient> NewClient, (object, object) Users, long RenewAtMs, long EndsAtMs)
{
    /// <summary>Runs the whole exchange. Null when the listener refuses the client or lacks its mechanism.</summary>
    /// <param name="refused">Gets the cause of a refusal, if the mechanism names one for the operator.</param>
    public static Login? Try(SaslListener sasl, Func<ISaslClient> newClient, long nowMs, long wallClockMs, Action<string>? refused = null)
    {
        (object, object) users = sasl.Users;
        ISaslClient client = newClient();
        if (Exchange(sasl, client, refused) is not { } identity) return null;

        // The exchange allows for clock skew, but a Kafka listener then closes the connection at its first request.
        if (identity.EndsAtMs <= wallClockMs)
        {
            refused?.Invoke("the token has expired. Compare the clocks of this node and the issuer");
            return null;
        }

        long lifetimeMs = sasl.LifetimeMs(client.Mechanism);
        long renewAtMs = lifetimeMs > 0 ? Deadlines.After(nowMs, lifetimeMs) : long.MaxValue;
        return new(identity.ToPrincipal(), sasl, newClient, users, renewAtMs, identity.EndsAtMs ?? long.MaxValue);
    }

    /// <summary>Whether it holds without another exchange.</summary>
    public bool IsCurrent(long nowMs, long wallClockMs) => nowMs < RenewAtMs && wallClockMs < EndsAtMs && Users.Equals(Sasl.Users);

    /// <summary>This log-in if it is current, else a new one with the same credentials; null if the listener now refuses them.</summary>
    public Login? Renew(long nowMs, long wallClockMs) => IsCurrent(nowMs, wallClockMs) ? this
        : Try(Sasl, NewClient, nowMs, wallClockMs) is { } renewed && renewed.Principal.Text == Principal.Text ? renewed : null;

    private static SaslIdentity? Exchange(SaslListener sasl, ISaslClient client, Action<string>? refused)
    {
        if (sasl.Begin(client.Mechanism) is not { } exchange) return null;
        try
        {
            for (byte[]? message = client.First(); message is not null && message.Length <= sasl.MessageBytesMax;)
            {
                // A first log-in has waited for the keys of the issuer. A renewal fetches an unknown key for the next attempt.
                sasl.PrepareFor(client.Mechanism, message).IgnoreFailure();
                SaslStep step = exchange.Evaluate(message);
                if (step.Cause is { } cause) refused?.Invoke(cause);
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
