using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>The public keys of an issuer (JWKS, RFC 7517).</summary>
public sealed class JwtKeys
{
    private readonly List<(string? Id, AsymmetricAlgorithm Key)> _keys = [];

    /// <summary>No keys.</summary>
    public static JwtKeys None { get; } = new();

    /// <summary>Reads a set; keys of other kinds are left out.</summary>
    /// <exception cref="FormatException">It is no such set.</exception>
    public static JwtKeys Parse(string json)
    {
        JwtKeys keys = new();
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            foreach (JsonElement one in document.RootElement.GetProperty("keys").EnumerateArray())
                if (KeyOf(one) is { } key) keys._keys.Add((one.TryGetProperty("kid", out JsonElement id) ? id.GetString() : null, key));
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException or KeyNotFoundException or CryptographicException)
        {
            throw new FormatException("this is no set of JSON web keys", cause);
        }

        return keys;
    }

    /// <summary>Whether the set has the key that a token names.</summary>
    public bool Has(string? keyId) => _keys.Exists(key => keyId is null || key.Id == keyId);

    /// <summary>Whether one of the keys has signed a token.</summary>
    public bool Verify(JwtToken token)
    {
        // A key object is used by one thread at a time.
        lock (_keys) return _keys.Exists(key => (token.KeyId is null || key.Id == token.KeyId) && token.IsSignedBy(key.Key));
    }

    private static AsymmetricAlgorithm? KeyOf(JsonElement key)
    {
        if (key.TryGetProperty("use", out JsonElement use) && use.GetString() != "sig") return null;
        switch (key.GetProperty("kty").GetString())
        {
            case "RSA":
                return RSA.Create(new RSAParameters { Modulus = Bytes(key, "n"), Exponent = Bytes(key, "e") });
            case "EC" when CurveOf(key.GetProperty("crv").GetString()) is { } curve:
                return ECDsa.Create(new ECParameters { Curve = curve, Q = new ECPoint { X = Bytes(key, "x"), Y = Bytes(key, "y") } });
            default:
                return null;
        }
    }

    private static ECCurve? CurveOf(string? name) => name switch
    {
        "P-256" => ECCurve.NamedCurves.nistP256,
        "P-384" => ECCurve.NamedCurves.nistP384,
        "P-521" => ECCurve.NamedCurves.nistP521,
        _ => null,
    };

    private static byte[] Bytes(JsonElement key, string name) => Base64Url.DecodeFromChars(key.GetProperty(name).GetString());
}
