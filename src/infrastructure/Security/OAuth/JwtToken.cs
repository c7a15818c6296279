using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.IdentityModel.JsonWebTokens;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>A JSON web token (RFC 7519), parsed but not yet validated.</summary>
public sealed class JwtToken
{
    /// <summary>The algorithm of a token without a signature.</summary>
    public const string Unsigned = "none";

    private JwtToken(JsonWebToken token)
    {
        Algorithm = token.Alg;
        KeyId = token.Kid is { Length: > 0 } keyId ? keyId : null;
        SignedBytes = Encoding.UTF8.GetBytes($"{token.EncodedHeader}.{token.EncodedPayload}");
        Signature = Base64Url.DecodeFromChars(token.EncodedSignature);
        HasCriticalHeader = Json(token.EncodedHeader).TryGetProperty("crit", out _);
        // The library converts between texts and numbers, while Kafka refuses a claim of the wrong type.
        Claims = Json(token.EncodedPayload);
    }

    public string Algorithm { get; }

    public string? KeyId { get; }

    /// <summary>Its exp in milliseconds since 1970, or null.</summary>
    public long? EndsAtMs => TimeMs("exp");

    internal byte[] SignedBytes { get; }

    internal byte[] Signature { get; }

    /// <summary>The header lists extensions that a recipient must understand (RFC 7515); none is understood here.</summary>
    internal bool HasCriticalHeader { get; }

    internal JsonElement Claims { get; }

    /// <summary>Builds a token from its parts.</summary>
    public static string Compose(JsonObject header, JsonObject claims, Func<byte[], byte[]> sign)
    {
        string signed = $"{Encode(header)}.{Encode(claims)}";
        return $"{signed}.{Base64Url.EncodeToString(sign(Encoding.UTF8.GetBytes(signed)))}";

        static string Encode(JsonObject part) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));
    }

    /// <summary>Null when the text is no token, or an encrypted one.</summary>
    public static JwtToken? Parse(string token)
    {
        if (token.AsSpan().Count('.') != 2) return null;
        try
        {
            return new JwtToken(new JsonWebToken(token));
        }
        catch (Exception cause) when (cause is ArgumentException or FormatException)
        {
            return null;
        }
    }

    /// <summary>The texts of a claim that is a text or a list.</summary>
    public IEnumerable<string> Texts(string claim) =>
        Items(claim).Where(static item => item.ValueKind == JsonValueKind.String).Select(static item => item.GetString()!);

    /// <summary>The items of a claim that is a list, or else its one value; none when it is absent or null.</summary>
    internal IEnumerable<JsonElement> Items(string claim) => KindOf(claim) switch
    {
        JsonValueKind.Null => [],
        JsonValueKind.Array => Claims.GetProperty(claim).EnumerateArray(),
        _ => [Claims.GetProperty(claim)],
    };

    internal JsonValueKind KindOf(string claim) =>
        Claims.TryGetProperty(claim, out JsonElement value) ? value.ValueKind : JsonValueKind.Null;

    /// <summary>A claim in seconds since 1970 as milliseconds; null when it is no number.</summary>
    internal long? TimeMs(string claim) => KindOf(claim) == JsonValueKind.Number
        && Claims.GetProperty(claim).TryGetDouble(out double seconds)
        ? (long)Math.Round(Math.Clamp(seconds, -1, 1e15) * 1000) : null;

    // With a repeated name, the issuer and this reader might each see another value.
    private static JsonElement Json(string part) => JsonText.ObjectOf(Base64Url.DecodeFromChars(part), allowsRepeatedNames: false);
}
