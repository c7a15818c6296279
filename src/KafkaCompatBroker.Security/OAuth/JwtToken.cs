using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>What a token must say.</summary>
/// <param name="Issuer">Its iss; null when any will do.</param>
/// <param name="Audiences">One of them must be in its aud.</param>
/// <param name="SkewMs">How much clocks may differ.</param>
/// <param name="SubjectClaim">Which claim names the user.</param>
public sealed record JwtRules(string? Issuer, IReadOnlyList<string> Audiences, long SkewMs, string SubjectClaim)
{
    /// <summary>Without audiences a token may name any; otherwise it must name none then, for it is meant for somebody else.</summary>
    public bool TakesAnyAudience { get; init; }

    /// <summary>All of them must be in the claim <see cref="ScopeClaim"/>.</summary>
    public IReadOnlyList<string> Scopes { get; init; } = [];

    public string ScopeClaim { get; init; } = "scope";

    /// <summary>Kafka's rules for signed tokens: no scope may be blank or repeated, and iat may lie ahead.</summary>
    public bool IsForSigned { get; init; }
}

/// <summary>A JSON web token (RFC 7519), taken apart but not believed.</summary>
public sealed class JwtToken
{
    /// <summary>The algorithm of a token without a signature.</summary>
    public const string Unsigned = "none";

    private static readonly char[] Spaces = [' ', '\t', '\r', '\n'];

    private readonly string _signed;
    private readonly byte[] _signature;
    private readonly JsonElement _claims;

    private JwtToken(string signed, byte[] signature, JsonElement header, JsonElement claims)
    {
        _signed = signed;
        _signature = signature;
        _claims = claims;
        Algorithm = header.Text("alg") ?? "";
        KeyId = header.Text("kid");
    }

    public string Algorithm { get; }

    public string? KeyId { get; }

    /// <summary>Its exp in milliseconds since 1970, or null.</summary>
    public long? EndsAtMs => MomentMs("exp");

    /// <summary>Puts a token together.</summary>
    public static string Compose(JsonObject header, JsonObject claims, Func<byte[], byte[]> sign)
    {
        string signed = $"{Encode(header)}.{Encode(claims)}";
        return $"{signed}.{Base64Url.EncodeToString(sign(Encoding.UTF8.GetBytes(signed)))}";

        static string Encode(JsonObject part) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));
    }

    /// <summary>Takes a token apart; null when it is none.</summary>
    public static JwtToken? Parse(string token)
    {
        string[] parts = token.Split('.');
        if (parts.Length != 3) return null;
        try
        {
            return new JwtToken($"{parts[0]}.{parts[1]}", Base64Url.DecodeFromChars(parts[2]), Json(parts[0]), Json(parts[1]));
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Whether the key has signed it. A key serves algorithms of its own kind only.</summary>
    public bool IsSignedBy(AsymmetricAlgorithm key)
    {
        byte[] signed = Encoding.UTF8.GetBytes(_signed);
        if (Algorithm.Length != 5 || HashOf(Algorithm[2..]) is not { } hash) return false;
        return (key, Algorithm[..2]) switch
        {
            (RSA rsa, "RS") => rsa.VerifyData(signed, _signature, hash, RSASignaturePadding.Pkcs1),
            (RSA rsa, "PS") => rsa.VerifyData(signed, _signature, hash, RSASignaturePadding.Pss),
            (ECDsa curve, "ES") => curve.VerifyData(signed, _signature, hash),
            _ => false,
        };
    }

    /// <summary>What is wrong with its claims at a moment, to follow "the token"; null when nothing.</summary>
    public string? FindProblem(JwtRules rules, long nowMs)
    {
        if (EndsAtMs is not { } endMs) return "has no end";
        if (endMs + rules.SkewMs <= nowMs) return "has expired";
        if (MomentMs("nbf") - rules.SkewMs > nowMs || (!rules.IsForSigned && MomentMs("iat") - rules.SkewMs > nowMs))
            return "is not valid yet";
        if (rules.Issuer is not null && _claims.Text("iss") != rules.Issuer) return "is of another issuer";
        bool isForUs = rules.Audiences.Count > 0
            ? Texts("aud").Intersect(rules.Audiences, StringComparer.Ordinal).Any() : rules.TakesAnyAudience || !Texts("aud").Any();
        if (!isForUs) return "is for another audience";
        HashSet<string> seen = [""];
        if (rules.IsForSigned && !Texts(rules.ScopeClaim).All(scope => seen.Add(scope.Trim(Spaces))))
            return $"has a blank or repeated item in its claim {rules.ScopeClaim}";
        return string.IsNullOrWhiteSpace(_claims.Text(rules.SubjectClaim)) ? $"has no claim {rules.SubjectClaim}" : null;
    }

    /// <summary>The texts of a claim that is a text or a list of them.</summary>
    public IEnumerable<string> Texts(string claim)
    {
        if (!_claims.TryGetProperty(claim, out JsonElement value)) return [];
        return value.ValueKind switch
        {
            JsonValueKind.String => [value.GetString()!],
            JsonValueKind.Array => [.. value.EnumerateArray().Where(static one => one.ValueKind == JsonValueKind.String)
                .Select(static one => one.GetString()!)],
            _ => [],
        };
    }

    private long? MomentMs(string claim) =>
        _claims.TryGetProperty(claim, out JsonElement value) && value.ValueKind == JsonValueKind.Number
            && value.TryGetDouble(out double seconds) ? (long)Math.Round(Math.Clamp(seconds, 0, 1e15) * 1000) : null;

    private static JsonElement Json(string part) => JsonText.ObjectOf(Base64Url.DecodeFromChars(part));

    private static HashAlgorithmName? HashOf(string bits) => bits switch
    {
        "256" => HashAlgorithmName.SHA256,
        "384" => HashAlgorithmName.SHA384,
        "512" => HashAlgorithmName.SHA512,
        _ => null,
    };
}
