using System.Text;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>
/// The server side of OAUTHBEARER (RFC 7628). The server responds to an invalid token with a JSON error, the client acknowledges it with
/// one byte, and only then does authentication fail.
/// </summary>
/// <param name="rules">The rules for a token's claims.</param>
/// <param name="findSignatureProblem">Null when it is signed as it must be; otherwise the reason, to follow "the token".</param>
/// <param name="wallClockMs">Supplies the current time.</param>
public sealed class OAuthExchange(JwtRules rules, Func<JwtToken, string?> findSignatureProblem, Func<long> wallClockMs) : ISaslExchange
{
    private const string Bearer = "auth=bearer ";
    private const string InvalidToken = """{"status":"invalid_token"}""";

    private SaslStep? _refusal;

    /// <summary>Is told of a valid token with a <see cref="SaslIdentity.GroupsProblem"/>.</summary>
    public Action<SaslIdentity>? LacksGroups { get; init; }

    /// <summary>The token in a client's first message, or null.</summary>
    public static JwtToken? TokenOf(ReadOnlySpan<byte> message, JwtRules? rules = null) =>
        Read(message) is var (_, text) && rules?.IsTooLong(text) != true ? JwtToken.Parse(text) : null;

    public SaslStep Evaluate(ReadOnlySpan<byte> message)
    {
        if (_refusal is { } refusal) return refusal;
        if (Read(message) is not var (authorizationId, text)) return SaslStep.Invalid(SaslMechanisms.OAuth);
        if (rules.IsTooLong(text))
        {
            return RejectToken(InvalidToken, $"has a size of {text.Length} bytes, and at most {GroupsClaim.TokenLengthMax} are allowed");
        }

        if (JwtToken.Parse(text) is not { } token) return RejectToken(InvalidToken, "is no JWT");
        if ((findSignatureProblem(token) ?? rules.FindProblem(token, wallClockMs())) is { } problem)
        {
            return RejectToken(InvalidToken, problem);
        }

        if (rules.Scopes.Except(token.Texts(rules.ScopeClaim).SelectMany(static name => name.Split(' '))).Any())
        {
            return RejectToken($$"""{"status":"insufficient_scope", "scope":"[{{string.Join(", ", rules.Scopes)}}]"}""", "lacks a scope");
        }

        (string[] groups, string? missing) = rules.Groups?.Read(token) ?? ([], null);
        if (GroupsClaim.FindExcess(groups) is { } excess) return RejectToken(InvalidToken, excess);
        SaslIdentity identity = new(rules.SubjectOf(token), EndsAtMs: token.EndsAtMs) { Groups = new(groups), GroupsProblem = missing };
        if (missing is not null) LacksGroups?.Invoke(identity);
        return authorizationId.Length == 0 || authorizationId == identity.Name ? SaslStep.Done([], identity) : SaslStep.Fail(
            "Authentication failed: Client requested an authorization id that is different from the token's principal name");
    }

    private SaslStep RejectToken(string error, string problem)
    {
        _refusal = SaslStep.Fail(error) with { Cause = $"the token {problem}" };
        return SaslStep.Continue(Encoding.UTF8.GetBytes(error)) with { Cause = _refusal.Value.Cause };
    }

    private static (string AuthorizationId, string Token)? Read(ReadOnlySpan<byte> message) =>
        Encoding.UTF8.GetString(message).Split('\u0001') is [var header, .. var fields, "", ""]
            && header.Split(',') is ["n", var authorizationField, ""]
            && fields.FirstOrDefault(static field => field.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)) is { } bearer
            ? (authorizationField.StartsWith("a=", StringComparison.Ordinal) ? authorizationField[2..] : "", bearer[Bearer.Length..].Trim())
            : null;
}
