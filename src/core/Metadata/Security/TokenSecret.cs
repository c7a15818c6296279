using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>delegation.token.secret.key, from which every node derives a token's password from the token id (KIP-48).</summary>
public sealed class TokenSecret(string key)
{
    private readonly byte[] _key = Encoding.UTF8.GetBytes(key);

    /// <summary>The token's HMAC.</summary>
    public byte[] HmacOf(string tokenId) => HMACSHA512.HashData(_key, Encoding.UTF8.GetBytes(tokenId));

    /// <summary>The password with which a client authenticates using the token.</summary>
    public string PasswordOf(string tokenId) => Convert.ToBase64String(HmacOf(tokenId));

    /// <summary>Whether an HMAC belongs to a token.</summary>
    public bool Matches(string tokenId, ReadOnlySpan<byte> hmac) => CryptographicOperations.FixedTimeEquals(HmacOf(tokenId), hmac);
}
