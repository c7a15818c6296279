using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Text;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Decrypts private keys that a password protects.</summary>
internal static class EncryptedKeys
{
    private const int SaltBytes = 8;

    /// <summary>Decrypts a key in PKCS#8; null when the password is wrong or the algorithm is unknown.</summary>
    public static byte[]? TryDecrypt(ReadOnlyMemory<byte> encrypted, string? password)
    {
        try
        {
            return Pkcs8PrivateKeyInfo.DecryptAndDecode(password.AsSpan(), encrypted, out _).Encode();
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Decrypts a key in OpenSSL's traditional format, whose header DEK-Info names the cipher and the vector.</summary>
    /// <exception cref="FormatException">The cipher is unknown, or the password is wrong.</exception>
    [SuppressMessage("Security", "CA5350", Justification = "The format defines the algorithms.")]
    [SuppressMessage("Security", "CA5351", Justification = "The format defines the algorithms.")]
    public static byte[] DecryptTraditional(byte[] encrypted, string cipherName, byte[] vector, string password)
    {
        int keyBytes = cipherName switch
        {
            "AES-128-CBC" => 16,
            "AES-192-CBC" or "DES-EDE3-CBC" => 24,
            "AES-256-CBC" => 32,
            _ => throw new FormatException("the key is encrypted with an unsupported cipher: convert it with openssl pkcs8 -topk8"),
        };
        using SymmetricAlgorithm cipher = cipherName.StartsWith("AES", StringComparison.Ordinal) ? Aes.Create() : TripleDES.Create();
        if (vector.Length != cipher.BlockSize / 8) throw new FormatException("the header DEK-Info of the key is damaged");
        byte[] secret = [.. Encoding.UTF8.GetBytes(password), .. vector[..SaltBytes]];
        byte[] first = MD5.HashData(secret);
        cipher.Key = ((byte[])[.. first, .. MD5.HashData([.. first, .. secret])])[..keyBytes];
        try
        {
            return cipher.DecryptCbc(encrypted, vector);
        }
        catch (CryptographicException cause)
        {
            throw new FormatException("the password of the key is wrong", cause);
        }
    }
}
