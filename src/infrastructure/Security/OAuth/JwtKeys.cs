using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>The keys of an issuer (JWKS, RFC 7517). Each is read on its own, so an unusable key does not affect the others.</summary>
public sealed class JwtKeys
{
    private readonly Entry[] _entries;

    private JwtKeys(Entry[] entries) => _entries = entries;

    public static JwtKeys None { get; } = new([]);

    public bool HasUsableKey => _entries.Any(static entry => entry.Key is not null);

    /// <exception cref="FormatException">The text is no key set.</exception>
    public static JwtKeys Parse(string json) =>
        JsonText.ObjectOf(Encoding.UTF8.GetBytes(json)).TryGetProperty("keys", out JsonElement keys)
            && keys.ValueKind == JsonValueKind.Array
            ? new JwtKeys(keys.EnumerateArray().Where(static key => key.ValueKind == JsonValueKind.Object).ToArray(Read))
            : throw new FormatException("this is no set of JSON web keys");

    /// <summary>Whether the set has the key that a token names, usable or not.</summary>
    public bool Has(string? keyId) => Named(keyId).Any();

    /// <summary>Null when a key of the set has signed the token; otherwise the reason, to follow "the token".</summary>
    public string? FindSignatureProblem(JwtToken token)
    {
        Entry[] named = [.. Named(token.KeyId)];
        if (named.Any(entry => entry.Key?.HasSigned(token) == true)) return null;
        return named switch
        {
            [] => "names a key that the issuer does not have",
            [{ Problem: { } problem }] => $"names a key of the issuer that cannot be used: {problem}",
            _ => "is not signed by a key of the issuer",
        };
    }

    private static Entry Read(JsonElement key)
    {
        try
        {
            return new Entry(key.Text("kid"), new JwtKey(key.GetRawText()), null);
        }
        catch (FormatException cause)
        {
            return new Entry(key.Text("kid"), null, cause.Message);
        }
    }

    private IEnumerable<Entry> Named(string? keyId) => _entries.Where(entry => keyId is null || entry.Id == keyId);

    private sealed record Entry(string? Id, JwtKey? Key, string? Problem);
}
