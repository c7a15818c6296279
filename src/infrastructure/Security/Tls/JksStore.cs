using System.Buffers.Binary;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Reads Java's own key store formats (JKS, JCEKS), which no other library reads: keys and trusted certificates.</summary>
public sealed class JksStore
{
    private const uint Magic = 0xFEEDFEED;
    private const uint JceMagic = 0xCECECECE;
    private const int KeyEntry = 1;
    private const int CertificateEntry = 2;
    private const int SecretEntry = 3;
    private const string IntegritySalt = "Mighty Aphrodite";
    private const string KeyProtection = "1.3.6.1.4.1.42.2.17.1.1";
    private const int HashBytes = SHA1.HashSizeInBytes;

    private readonly byte[] _bytes;
    private readonly List<byte[]> _ofKeys = [];
    private int _at;

    private JksStore(byte[] bytes) => _bytes = bytes;

    public List<StoredKey> Keys { get; } = [];

    public List<byte[]> Trusted { get; } = [];

    /// <summary>Whether a file begins as one of these formats does.</summary>
    public static bool IsJks(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= sizeof(uint) && BinaryPrimitives.ReadUInt32BigEndian(bytes) is Magic or JceMagic;

    /// <summary>Reads a store.</summary>
    /// <param name="bytes">All of the file.</param>
    /// <param name="password">The store's password; null skips the integrity check, which is enough for certificates.</param>
    /// <param name="keyPassword">The password of the keys; null when it is the store's.</param>
    /// <exception cref="FormatException">It is damaged, or a password is wrong.</exception>
    public static JksStore Read(byte[] bytes, string? password, string? keyPassword = null) =>
        Open(bytes, password, keyPassword ?? password);

    /// <summary>
    /// The certificates that Java trusts in a store: the trusted entries and each key's own certificate. Keys are not decrypted.
    /// </summary>
    /// <exception cref="FormatException">It is damaged, or the password is wrong.</exception>
    public static IReadOnlyList<byte[]> ReadTrusted(byte[] bytes, string? password)
    {
        JksStore store = Open(bytes, password, keyPassword: null);
        return [.. store.Trusted, .. store._ofKeys];
    }

    private static JksStore Open(byte[] bytes, string? password, string? keyPassword)
    {
        JksStore store = new(bytes);
        try
        {
            if (password is not null) store.CheckPassword(password);
            store.ReadEntries(keyPassword);
        }
        catch (Exception cause) when (cause is ArgumentOutOfRangeException or AsnContentException or DecoderFallbackException)
        {
            throw new FormatException("the keystore is damaged", cause);
        }

        return store;
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA5350", Justification = "The format has it so.")]
    private void CheckPassword(string password)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA1);
        hash.AppendData(Encoding.BigEndianUnicode.GetBytes(password));
        hash.AppendData(Encoding.UTF8.GetBytes(IntegritySalt));
        hash.AppendData(_bytes.AsSpan(0, _bytes.Length - HashBytes));
        if (!CryptographicOperations.FixedTimeEquals(hash.GetHashAndReset(), _bytes.AsSpan(_bytes.Length - HashBytes)))
        {
            throw new FormatException("the password of the keystore is wrong, or the store is damaged");
        }
    }

    private void ReadEntries(string? keyPassword)
    {
        if (!IsJks(Take(sizeof(uint)))) throw new FormatException("this is not a JKS keystore");
        int version = Number();
        int count = Number();
        for (int entry = 0; entry < count; entry++)
        {
            int kind = Number();
            _ = Text();
            _ = Take(sizeof(long));
            if (kind == CertificateEntry)
            {
                Trusted.Add(Certificate(version));
                continue;
            }

            if (kind == SecretEntry)
            {
                _ = Take(SealedSecret.LengthOf(_bytes.AsSpan(_at)));
                continue;
            }

            if (kind != KeyEntry) throw new FormatException($"the keystore has an entry of an unknown kind {kind}");
            ReadOnlySpan<byte> key = Take(Number());
            int certificates = Number();
            List<byte[]> chain = [];
            for (int at = 0; at < certificates; at++) chain.Add(Certificate(version));
            _ofKeys.AddRange(chain.Take(1));
            if (keyPassword is not null) Keys.Add(new StoredKey(Unprotect(key, keyPassword), chain));
        }
    }

    private byte[] Certificate(int version)
    {
        if (version > 1) _ = Text();
        return Take(Number()).ToArray();
    }

    private int Number() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    private string Text() => Encoding.UTF8.GetString(Take(BinaryPrimitives.ReadUInt16BigEndian(Take(sizeof(ushort)))));

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count < 0 || count > _bytes.Length - _at) throw new FormatException("the keystore ends too early");
        _at += count;
        return _bytes.AsSpan(_at - count, count);
    }

    /// <summary>
    /// Sun's own protection: a stream of SHA-1 hashes, each of the password and the one before, over the key; a hash at the end.
    /// </summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA5350", Justification = "The format has it so.")]
    private static byte[] Unprotect(ReadOnlySpan<byte> entry, string password)
    {
        AsnReader info = new AsnReader(entry.ToArray(), AsnEncodingRules.DER).ReadSequence();
        AsnReader protection = info.ReadSequence();
        string algorithm = protection.ReadObjectIdentifier();
        if (algorithm == JceKeyProtection.Algorithm)
        {
            return JceKeyProtection.Open(protection.ReadSequence(), info.ReadOctetString(), password);
        }

        if (algorithm != KeyProtection) throw new FormatException($"the key is protected by an unknown algorithm {algorithm}");
        byte[] data = info.ReadOctetString();
        if (data.Length < 2 * HashBytes) throw new FormatException("the key is too short");
        byte[] secret = Encoding.BigEndianUnicode.GetBytes(password);
        byte[] key = data[HashBytes..^HashBytes];
        byte[] digest = data[..HashBytes];
        for (int at = 0; at < key.Length; at += HashBytes)
        {
            digest = SHA1.HashData([.. secret, .. digest]);
            for (int one = at; one < Math.Min(at + HashBytes, key.Length); one++) key[one] ^= digest[one - at];
        }

        return CryptographicOperations.FixedTimeEquals(SHA1.HashData([.. secret, .. key]), data.AsSpan(data.Length - HashBytes))
            ? key : throw new FormatException("the password of the key is wrong");
    }
}
