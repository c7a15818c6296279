using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>A certificate with its private key, and the certificates that lead from it to a root.</summary>
public sealed record OwnCertificate(X509Certificate2 Certificate, X509Certificate2Collection Chain)
{
    internal bool IsIssuedBy(IEnumerable<string> authorities) => PathTo([]).Any(link => authorities.Contains(link.Issuer));

    /// <summary>The certificate and its issuers. A store may hold further ones, such as those of its other keys.</summary>
    internal List<X509Certificate2> PathTo(X509Certificate2Collection trusted)
    {
        List<X509Certificate2> path = [Certificate];
        while (Chain.Concat(trusted).Where(issuer => issuer.Subject == path[^1].Issuer).MaxBy(static issuer => issuer.NotAfter) is { } next
            && !path.Contains(next))
        {
            path.Add(next);
        }

        return path;
    }
}

/// <summary>Opens stores in PEM, PKCS#12, JKS and JCEKS. The format is recognized by content, not by name or ssl.*.type.</summary>
internal static class CertificateStores
{
    private const string RsaKey = "1.2.840.113549.1.1.1";
    private const string CurveKey = "1.2.840.10045.2.1";
    private const byte SequenceTag = 0x30;

    private enum Format
    {
        Pem,
        Jks,
        Pkcs12,
        DerCertificate,
    }

    /// <summary>The RSA and EC keys of a store, in its order; at least one.</summary>
    /// <exception cref="FormatException">The store has no key that can be used; the message says why.</exception>
    public static IReadOnlyList<OwnCertificate> OpenKeys(byte[] store, string? storePassword, string? keyPassword) => Parse(() =>
        FormatOf(store) switch
        {
            Format.Pem => FromPem(Encoding.UTF8.GetString(store), Encoding.UTF8.GetString(store), keyPassword ?? storePassword),
            Format.Jks => Pair(JksStore.Read(store, storePassword ?? "", keyPassword).Keys),
            Format.Pkcs12 => Pair(new Pkcs12Store(store, storePassword).OpenKeys(keyPassword)),
            _ => Pair([]),
        });

    /// <summary>Combines a key and its certificates, both in PEM.</summary>
    /// <exception cref="FormatException">They do not belong together, or the password is wrong.</exception>
    public static IReadOnlyList<OwnCertificate> FromPem(string certificates, string key, string? keyPassword) => Parse(() =>
    {
        IReadOnlyList<byte[]> chain = PemText.Certificates(certificates);
        return Pair(PemText.Keys(key, keyPassword).ToArray(pkcs8 => new StoredKey(pkcs8, chain)));
    });

    /// <summary>The certificates that Java would trust; a JKS or PKCS#12 store may have none.</summary>
    /// <exception cref="FormatException">The store cannot be opened; the message says why.</exception>
    public static X509Certificate2Collection OpenTrusted(byte[] store, string? password) => Parse(() => Load(FormatOf(store) switch
    {
        Format.Pem => PemText.Certificates(Encoding.UTF8.GetString(store)),
        Format.Jks => JksStore.ReadTrusted(store, password),
        Format.Pkcs12 => new Pkcs12Store(store, password).Trusted(),
        _ => [store],
    }));

    private static T Parse<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception cause) when (cause is CryptographicException or AsnContentException or PlatformNotSupportedException)
        {
            throw new FormatException($"the store is damaged or uses an unsupported algorithm: {cause.Message}", cause);
        }
    }

    private static Format FormatOf(byte[] store) => store switch
    {
        [] => throw new FormatException("the file is empty"),
        _ when JksStore.IsJks(store) => Format.Jks,
        _ when store.AsSpan().IndexOf("-----BEGIN "u8) >= 0 => Format.Pem,
        [SequenceTag, ..] => new AsnReader(store, AsnEncodingRules.BER).ReadSequence().PeekTag() == Asn1Tag.Integer
            ? Format.Pkcs12 : Format.DerCertificate,
        _ => throw new FormatException("expected PEM, PKCS#12, JKS or JCEKS; keytool -importkeystore converts other stores"),
    };

    private static X509Certificate2Collection Load(IEnumerable<byte[]> certificates) =>
        [.. certificates.Select(static der => X509CertificateLoader.LoadCertificate(der))];

    // Old versions of keytool make DSA keys by default, so a store may hold one beside the key that is meant.
    private static List<OwnCertificate> Pair(IReadOnlyList<StoredKey> keys)
    {
        if (keys.Count == 0) throw new FormatException("the store has no private key");
        List<OwnCertificate> usable = [.. keys.Where(static key => AlgorithmOf(key) is RsaKey or CurveKey).Select(Pair)];
        if (usable.Count > 0) return usable;
        Oid algorithm = new(AlgorithmOf(keys[0]));
        throw new FormatException($"the key is {algorithm.FriendlyName ?? algorithm.Value}: expected RSA or EC");
    }

    private static OwnCertificate Pair(StoredKey stored)
    {
        using AsymmetricAlgorithm key = AlgorithmOf(stored) == RsaKey ? RSA.Create() : ECDsa.Create();
        key.ImportPkcs8PrivateKey(stored.Pkcs8, out _);
        X509Certificate2Collection chain = Load(stored.Certificates);
        for (int at = 0; at < chain.Count; at++)
        {
            if (WithKey(chain[at], key) is not { } own) continue;
            chain.RemoveAt(at);
            return new OwnCertificate(OperatingSystem.IsLinux() ? own : WithStoredKey(own), chain);
        }

        throw new FormatException("no certificate belongs to the private key");
    }

    // Windows and macOS refuse an ephemeral key for TLS. An import puts it into a temporary key container or keychain.
    private static X509Certificate2 WithStoredKey(X509Certificate2 ephemeral)
    {
        string password = RandomNumberGenerator.GetHexString(32);
        using (ephemeral) return X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12, password), password);
    }

    private static X509Certificate2? WithKey(X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        try
        {
            return key is RSA rsa ? certificate.CopyWithPrivateKey(rsa) : certificate.CopyWithPrivateKey((ECDsa)key);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static string AlgorithmOf(StoredKey key)
    {
        AsnReader info = new AsnReader(key.Pkcs8, AsnEncodingRules.BER).ReadSequence();
        _ = info.ReadInteger();
        return info.ReadSequence().ReadObjectIdentifier();
    }
}
