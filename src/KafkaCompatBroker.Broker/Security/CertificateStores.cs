using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KafkaCompatBroker.Coordination.Security;

namespace KafkaCompatBroker.Broker.Security;

/// <summary>A certificate with its key, and those that lead from it to a root.</summary>
public sealed record OwnCertificate(X509Certificate2 Certificate, X509Certificate2Collection Chain);

/// <summary>
/// Opens the stores that people have for Apache Kafka: PEM, PKCS#12 and JKS, told apart by their contents, not by name or ssl.*.type.
/// </summary>
internal static class CertificateStores
{
    private const string PemMark = "-----BEGIN ";
    private const string CertificateLabel = "CERTIFICATE";
    private const string EncryptedKeyLabel = "ENCRYPTED PRIVATE KEY";

    /// <summary>Opens a store with a key.</summary>
    /// <exception cref="FormatException">It has none that can be opened; the message says why.</exception>
    public static OwnCertificate OpenKeys(byte[] store, string? storePassword, string? keyPassword)
    {
        if (IsPem(store)) return FromPem(Encoding.UTF8.GetString(store), Encoding.UTF8.GetString(store), keyPassword ?? storePassword);
        if (JksStore.IsJks(store)) return FromJks(JksStore.Read(store, storePassword ?? "", keyPassword));
        X509Certificate2Collection all = OpenPkcs12(store, storePassword);
        X509Certificate2 own = all.FirstOrDefault(static one => one.HasPrivateKey)
            ?? throw new FormatException("the store has no private key");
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
        else trusted = OpenPkcs12(store, password);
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
    private static X509Certificate2Collection OpenPkcs12(byte[] store, string? password) =>
        X509CertificateLoader.LoadPkcs12Collection(
            store, password, X509KeyStorageFlags.EphemeralKeySet, Pkcs12LoaderLimits.DangerousNoLimits);

    private static OwnCertificate FromJks(JksStore store)
    {
        JksKey key = store.Keys.FirstOrDefault() ?? throw new FormatException("the store has no private key");
        X509Certificate2Collection chain = [.. key.Certificates.Select(static one => X509CertificateLoader.LoadCertificate(one))];
        if (chain.Count == 0) throw new FormatException("the private key has no certificate");
        string pem = PemEncoding.WriteString("PRIVATE KEY", key.Pkcs8);
        return FromPem(string.Join('\n', chain.Select(static one => one.ExportCertificatePem())), pem, null);
    }
}
