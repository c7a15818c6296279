namespace KafkaCompatBroker.Security.Sasl;

/// <summary>Who has logged in.</summary>
/// <param name="Name">The user's name; with a token, its owner's.</param>
/// <param name="IsByToken">He has shown a delegation token, no password.</param>
/// <param name="EndsAtMs">When what he has shown ceases to be good, in milliseconds since 1970; null when it does not.</param>
public sealed record SaslIdentity(string Name, bool IsByToken = false, long? EndsAtMs = null);

/// <summary>What one message of a log-in came to: more messages follow, or it is done, or refused.</summary>
/// <param name="Answer">For the client.</param>
/// <param name="Identity">Set when he has logged in.</param>
/// <param name="Refusal">Why not; told to the client, so it must not say what he has guessed right.</param>
public readonly record struct SaslStep(byte[] Answer, SaslIdentity? Identity, string? Refusal)
{
    /// <summary>What is behind a refusal, for the operator only.</summary>
    public string? Cause { get; init; }

    /// <summary>One text for everything that can be wrong.</summary>
    public static SaslStep Invalid(string mechanism) =>
        Refuse($"Authentication failed during authentication due to invalid credentials with SASL mechanism {mechanism}");

    public static SaslStep Continue(byte[] answer) => new(answer, null, null);

    public static SaslStep Done(byte[] answer, SaslIdentity identity) => new(answer, identity, null);

    public static SaslStep Refuse(string reason) => new([], null, reason);
}

/// <summary>The server's side of one log-in by one mechanism.</summary>
public interface ISaslExchange
{
    SaslStep Take(ReadOnlySpan<byte> message);
}
