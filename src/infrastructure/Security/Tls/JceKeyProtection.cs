using System.Diagnostics.CodeAnalysis;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// How a JCEKS store encrypts a private key: Triple DES, with key and IV derived by one MD5 chain for each half of the salt.
/// </summary>
[SuppressMessage("Security", "CA5350", Justification = "The format has it so.")]
[SuppressMessage("Security", "CA5351", Justification = "The format has it so.")]
internal static class JceKeyProtection
{
    public const string Algorithm = "1.3.6.1.4.1.42.2.19.1";

    private const int HalfSaltBytes = 4;
    private const int KeyBytes = 24;
    private const int RoundsMax = 5_000_000;

    /// <summary>The key in PKCS#8.</summary>
    /// <exception cref="FormatException">It is damaged, or the password is wrong.</exception>
    public static byte[] Open(AsnReader parameters, byte[] encrypted, string password)
    {
        byte[] salt = parameters.ReadOctetString();
        if (salt.Length != 2 * HalfSaltBytes || !parameters.TryReadInt32(out int rounds) || rounds is < 1 or > RoundsMax)
        {
            throw new FormatException("the key is damaged");
        }

        byte[] secret = Encoding.ASCII.GetBytes(password);
        byte[] derived = [.. Chain(salt[..HalfSaltBytes], secret, rounds), .. Chain(salt[HalfSaltBytes..], secret, rounds)];
        try
        {
            using TripleDES cipher = TripleDES.Create();
            cipher.Key = derived[..KeyBytes];
            byte[] key = cipher.DecryptCbc(encrypted, derived.AsSpan(KeyBytes));

            // There is no checksum, and one wrong password in 256 leaves good padding.
            _ = new AsnReader(key, AsnEncodingRules.BER).ReadSequence().ReadInteger();
            return key;
        }
        catch (Exception cause) when (cause is CryptographicException or AsnContentException)
        {
            throw new FormatException("the password of the key is wrong", cause);
        }
    }

    private static byte[] Chain(byte[] digest, byte[] secret, int rounds)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        for (int round = 0; round < rounds; round++)
        {
            hash.AppendData(digest);
            hash.AppendData(secret);
            digest = hash.GetHashAndReset();
        }

        return digest;
    }
}
