using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>The authenticated user.</summary>
/// <param name="Name">The user's name; with a token, its owner's.</param>
/// <param name="IsByToken">Whether the client authenticated with a delegation token instead of a password.</param>
/// <param name="EndsAtMs">When the credential expires, in milliseconds since 1970; null if it does not.</param>
public sealed record SaslIdentity(string Name, bool IsByToken = false, long? EndsAtMs = null)
{
    public GroupSet Groups { get; init; } = GroupSet.Empty;

    /// <inheritdoc cref="Principal.GroupsProblem"/>
    public string? GroupsProblem { get; init; }

    public Principal ToPrincipal() =>
        new(Principal.UserType, Name) { IsByToken = IsByToken, Groups = Groups, GroupsProblem = GroupsProblem };
}

/// <summary>The result of one SASL message: authentication continues, has succeeded or has failed.</summary>
/// <param name="Response">The response for the client.</param>
/// <param name="Identity">Set when authentication has succeeded.</param>
/// <param name="ErrorMessage">
/// Why authentication failed. It is sent to the client, so it must not reveal which part of the credentials was correct.
/// </param>
public readonly record struct SaslStep(byte[] Response, SaslIdentity? Identity, string? ErrorMessage)
{
    /// <summary>The detailed cause of a failure, for the operator only. OAUTHBEARER knows it one step before it fails.</summary>
    public string? Cause { get; init; }

    /// <summary>A failure with one generic message for every cause.</summary>
    public static SaslStep Invalid(string mechanism) =>
        Fail($"Authentication failed during authentication due to invalid credentials with SASL mechanism {mechanism}");

    public static SaslStep Continue(byte[] response) => new(response, null, null);

    public static SaslStep Done(byte[] response, SaslIdentity identity) => new(response, identity, null);

    public static SaslStep Fail(string reason) => new([], null, reason);
}

/// <summary>The server side of one SASL authentication with one mechanism.</summary>
public interface ISaslExchange
{
    /// <summary>The user name that the client has sent, whether or not it is true; null if there is none.</summary>
    string? ClaimedUser => null;

    SaslStep Evaluate(ReadOnlySpan<byte> message);
}
