using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>A certificate with its key, and those that lead from it to a root.</summary>
public sealed record OwnCertificate(X509Certificate2 Certificate, X509Certificate2Collection Chain);

/// <summary>
/// Opens the stores that people have for Apache Kafka: PEM, PKCS#12, JKS and JCEKS, told apart by content, not by name or ssl.*.type.
/// </summary>
internal static class CertificateStores
{
    private const string PemMark = "-----BEGIN ";
    private const string CertificateLabel = "CERTIFICATE";
    private const string EncryptedKeyLabel = "ENCRYPTED PRIVATE KEY";
    private const string RsaKey = "1.2.840.113549.1.1.1";
    private const string CurveKey = "1.2.840.10045.2.1";

    /// <summary>Opens a store with a key.</summary>
    /// <exception cref="FormatException">It has none that can be opened; the message says why.</exception>
    public static OwnCertificate OpenKeys(byte[] store, string? storePassword, string? keyPassword)
    {
        if (IsPem(store)) return FromPem(Encoding.UTF8.GetString(store), Encoding.UTF8.GetString(store), keyPassword ?? storePassword);
        if (JksStore.IsJks(store)) return FromJks(JksStore.Read(store, storePassword ?? "", keyPassword));
        X509Certificate2Collection all = OpenPkcs12WithKeys(store, storePassword);
        X509Certificate2 own = all.FirstOrDefault(static one => one.HasPrivateKey)
            ?? throw new FormatException("the store has no private key");
        RequireUsableKey(own);
        all.Remove(own);
        return new OwnCertificate(own, all);
    }

    /// <summary>Opens a store of certificates that are trusted.</summary>
    /// <exception cref="FormatException">It cannot be opened; the message says why.</exception>
    public static X509Certificate2Collection OpenTrusted(byte[] store, string? password)
    {
        X509Certificate2Collection trusted = [];
        if (IsPem(store)) trusted.ImportFromPem(Apart(Encoding.UTF8.GetString(store)));
        else if (JksStore.IsJks(store))
            foreach (byte[] one in JksStore.ReadTrusted(store, password)) trusted.Add(X509CertificateLoader.LoadCertificate(one));
        else trusted = OpenPkcs12(store, password, withKeys: false);
        return trusted.Count > 0 ? trusted : throw new FormatException("the store has no certificate");
    }

    /// <summary>Puts a key and its certificates together, both in PEM.</summary>
    /// <exception cref="FormatException">They do not fit, or the password is wrong.</exception>
    public static OwnCertificate FromPem(string certificates, string key, string? keyPassword)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(Apart(certificates));
        if (chain.Count == 0) throw new FormatException($"there is no {CertificateLabel}");
        X509Certificate2 own = chain[0];
        RequireUsableKey(own);
        chain.RemoveAt(0);
        string first = own.ExportCertificatePem();
        bool isEncrypted = key.Contains(EncryptedKeyLabel, StringComparison.Ordinal);
        if (isEncrypted && keyPassword is null) throw new FormatException("the key is encrypted and there is no ssl.key.password");
        own = isEncrypted ? X509Certificate2.CreateFromEncryptedPem(first, key, keyPassword) : X509Certificate2.CreateFromPem(first, key);
        return new OwnCertificate(own, chain);
    }

    // In a property that goes on over several lines, nothing is left between one certificate and the next.
    private static string Apart(string pem) => pem.Replace(PemMark, "\n" + PemMark, StringComparison.Ordinal);

    private static bool IsPem(ReadOnlySpan<byte> store) => store.IndexOf(Encoding.ASCII.GetBytes(PemMark)) >= 0;

    // The limits are against strangers; an operator's trust store may hold hundreds of certificates.
    private static X509Certificate2Collection OpenPkcs12(byte[] store, string? password, bool withKeys) => store switch
    {
        [] => throw new FormatException("the file is empty"),
        [not 0x30, ..] => throw new FormatException("expected PEM, PKCS#12, JKS or JCEKS; keytool -importkeystore converts other stores"),
        _ => X509CertificateLoader.LoadPkcs12Collection(
            store, password, X509KeyStorageFlags.EphemeralKeySet,
            new(Pkcs12LoaderLimits.DangerousNoLimits) { IgnorePrivateKeys = !withKeys }),
    };

    private static X509Certificate2Collection OpenPkcs12WithKeys(byte[] store, string? password)
    {
        try
        {
            return OpenPkcs12(store, password, withKeys: true);
        }
        catch (CryptographicException)
        {
            // .NET does not say that it is the kind of the key.
            foreach (X509Certificate2 one in OpenPkcs12(store, password, withKeys: false)) RequireUsableKey(one);
            throw;
        }
    }

    private static void RequireUsableKey(X509Certificate2 certificate)
    {
        if (certificate.PublicKey.Oid is { Value: not (RsaKey or CurveKey) } kind)
            throw new FormatException($"the key of {certificate.Subject} is {kind.FriendlyName ?? kind.Value}: expected RSA or EC");
    }

    private static OwnCertificate FromJks(JksStore store)
    {
        JksKey key = store.Keys.FirstOrDefault() ?? throw new FormatException("the store has no private key");
        X509Certificate2Collection chain = [.. key.Certificates.Select(static one => X509CertificateLoader.LoadCertificate(one))];
        if (chain.Count == 0) throw new FormatException("the private key has no certificate");
        string pem = PemEncoding.WriteString("PRIVATE KEY", key.Pkcs8);
        return FromPem(string.Join('\n', chain.Select(static one => one.ExportCertificatePem())), pem, null);
    }
}
