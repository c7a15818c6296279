using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>Kafka's rules for the claims of a token.</summary>
/// <param name="Issuer">The required iss; null when any is accepted.</param>
/// <param name="Audiences">One of them must be in aud.</param>
/// <param name="SkewMs">How much clocks may differ.</param>
/// <param name="SubjectClaim">The claim that names the user.</param>
public sealed record JwtRules(string? Issuer, IReadOnlyList<string> Audiences, long SkewMs, string SubjectClaim)
{
    // What Java's String.trim removes.
    private static readonly char[] Blanks = Enumerable.Range(0, ' ' + 1).ToArray(static code => (char)code);

    /// <summary>Without <see cref="Audiences"/>, a token that names an audience is refused unless this is set.</summary>
    public bool TakesAnyAudience { get; init; }

    /// <summary>All of them must be in the claim <see cref="ScopeClaim"/>.</summary>
    public IReadOnlyList<string> Scopes { get; init; } = [];

    public string ScopeClaim { get; init; } = "scope";

    /// <summary>Null if tokens have no groups.</summary>
    public GroupsClaim? Groups { get; init; }

    /// <summary>Selects the rules of Kafka's validator for signed tokens instead of those for unsigned ones.</summary>
    public bool IsForSigned { get; init; }

    /// <summary>Without groups only sasl.server.max.receive.size limits a token, as in Kafka.</summary>
    public bool IsTooLong(string token) => Groups is not null && token.Length > GroupsClaim.TokenLengthMax;

    /// <summary>The name of the user; empty when the token has none.</summary>
    public string SubjectOf(JwtToken token)
    {
        string subject = token.Claims.Text(SubjectClaim) ?? "";
        return IsForSigned ? subject.Trim(Blanks) : subject;
    }

    /// <summary>Null when the token is valid at that time; otherwise the reason, to follow "the token".</summary>
    public string? FindProblem(JwtToken token, long wallClockMs)
    {
        if (token.HasCriticalHeader) return "has a critical header (crit) that is not supported";
        if (FindTimeProblem(token, wallClockMs) is { } problem) return problem;
        if (Issuer is not null && token.Claims.Text("iss") != Issuer) return $"is of another issuer: {Mismatch(token, "iss", [Issuer])}";
        bool isForThisCluster = Audiences.Count > 0
            ? HasOnlyTexts(token, "aud") && token.Texts("aud").Intersect(Audiences, StringComparer.Ordinal).Any()
            : TakesAnyAudience || !token.Items("aud").Any();
        if (!isForThisCluster) return $"is for another audience: {Mismatch(token, "aud", Audiences)}";
        if (IsForSigned && !HasValidScopes(token)) return $"has a blank, repeated or malformed item in its claim {ScopeClaim}";
        if (IsForSigned && token.KindOf("sub") is not (JsonValueKind.String or JsonValueKind.Null)) return "has a malformed claim sub";
        return string.IsNullOrWhiteSpace(SubjectOf(token)) ? $"has no claim {SubjectClaim}" : null;
    }

    // The signature is verified first, so these values are the issuer's and not a stranger's.
    private static string Mismatch(JwtToken token, string claim, IReadOnlyList<string> expected) =>
        $"expected {(expected.Count == 0 ? "none" : string.Join(" or ", expected.Select(static value => $"\"{value}\"")))}, but {claim} is "
        + (token.KindOf(claim) == JsonValueKind.Null ? "missing" : JsonText.Printable(token.Claims.GetProperty(claim).GetRawText()));

    private static bool HasOnlyTexts(JwtToken token, string claim) =>
        token.Items(claim).All(static item => item.ValueKind == JsonValueKind.String);

    private string? FindTimeProblem(JwtToken token, long wallClockMs)
    {
        if (Array.Find(["exp", "iat", "nbf"], claim => token.KindOf(claim) is not (JsonValueKind.Number or JsonValueKind.Null)) is { } name)
        {
            return $"has a claim {name} that is no number";
        }

        long? issuedMs = token.TimeMs("iat");
        long? beginMs = token.TimeMs("nbf");
        if (token.EndsAtMs is not { } endMs) return "has no claim exp";
        if (IsForSigned && issuedMs is null or < 0) return "has no valid claim iat";
        if (endMs + SkewMs <= wallClockMs) return "has expired";
        if (endMs < issuedMs || endMs < beginMs || (!IsForSigned && endMs == issuedMs)) return "ends before it begins";
        // Only Kafka's validator for unsigned tokens rejects an iat in the future.
        return beginMs - SkewMs > wallClockMs || (!IsForSigned && issuedMs - SkewMs > wallClockMs) ? "is not valid yet" : null;
    }

    // A scope that is neither a text nor a list counts as absent. So does an empty text, which Keycloak writes for "no scopes".
    private bool HasValidScopes(JwtToken token)
    {
        if (token.Claims.Text(ScopeClaim) == "") return true;
        HashSet<string> seen = [""];
        return (token.KindOf(ScopeClaim) != JsonValueKind.Array || HasOnlyTexts(token, ScopeClaim))
            && token.Texts(ScopeClaim).All(scope => seen.Add(scope.Trim(Blanks)));
    }
}
