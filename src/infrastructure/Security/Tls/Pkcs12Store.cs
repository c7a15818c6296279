using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// A PKCS#12 store as Java sees it. X509CertificateLoader will not do: it has one password for the store and its keys, and it hides the
/// attributes that tell a trusted certificate from one that is only in the chain of a key.
/// </summary>
internal sealed class Pkcs12Store
{
    private const string LocalKeyId = "1.2.840.113549.1.9.21";
    private const string JavaTrustedUsage = "2.16.840.1.113894.746875.1.1";

    private readonly string? _password;
    private readonly List<Pkcs12SafeBag> _keys = [];
    private readonly List<Pkcs12CertBag> _certificates = [];

    /// <param name="bytes">The whole file.</param>
    /// <param name="password">Null leaves the integrity of the store unchecked, as in Java.</param>
    /// <exception cref="FormatException">The password is wrong.</exception>
    /// <exception cref="CryptographicException">The store is damaged.</exception>
    public Pkcs12Store(byte[] bytes, string? password)
    {
        Pkcs12Info store = Pkcs12Info.Decode(bytes, out _);
        _password = password;
        if (store.IntegrityMode == Pkcs12IntegrityMode.Password)
        {
            // PKCS#12 derives different keys from no password and from an empty one; tools differ in which they use.
            if (string.IsNullOrEmpty(password)) _password = store.VerifyMac("") ? "" : null;
            else if (!store.VerifyMac(password)) throw new FormatException("the password of the store is wrong, or the store is damaged");
        }

        foreach (Pkcs12SafeContents contents in store.AuthenticatedSafe)
        {
            if (contents.ConfidentialityMode == Pkcs12ConfidentialityMode.Password) Decrypt(contents);
            if (contents.ConfidentialityMode != Pkcs12ConfidentialityMode.None) throw new FormatException("a key encrypts the store");
            foreach (Pkcs12SafeBag bag in contents.GetBags())
            {
                if (bag is Pkcs12KeyBag or Pkcs12ShroudedKeyBag) _keys.Add(bag);
                else if (bag is Pkcs12CertBag { IsX509Certificate: true } certificate) _certificates.Add(certificate);
            }
        }
    }

    /// <summary>
    /// The certificates that keytool imported as trusted and the certificate of each key, but not the authorities in the chain of a key.
    /// A store without keys, such as one from <c>openssl pkcs12 -nokeys</c>, can only be meant to trust all its certificates.
    /// </summary>
    public IReadOnlyList<byte[]> Trusted()
    {
        bool marksOwners = _certificates.Exists(static bag => Has(bag, LocalKeyId));
        return _certificates
            .Where((bag, index) => _keys.Count == 0 || Has(bag, JavaTrustedUsage) || (marksOwners ? Has(bag, LocalKeyId) : index == 0))
            .ToArray(Der);
    }

    /// <param name="keyPassword">Tried before the password of the store.</param>
    /// <exception cref="FormatException">Neither password decrypts a key.</exception>
    public IReadOnlyList<StoredKey> OpenKeys(string? keyPassword)
    {
        // A key may have an older certificate among the trusted ones; its own has an id.
        byte[][] certificates = _certificates.OrderByDescending(static bag => Has(bag, LocalKeyId)).ToArray(Der);
        return _keys.ToArray(bag => new StoredKey(Pkcs8Of(bag, keyPassword), certificates));
    }

    private static bool Has(Pkcs12SafeBag bag, string attribute) =>
        bag.Attributes.Cast<CryptographicAttributeObject>().Any(found => found.Oid.Value == attribute);

    private static byte[] Der(Pkcs12CertBag bag)
    {
        using var certificate = bag.GetCertificate();
        return certificate.RawData;
    }

    private void Decrypt(Pkcs12SafeContents contents)
    {
        try
        {
            contents.Decrypt(_password);
        }
        catch (CryptographicException cause) when (_password is null)
        {
            throw new FormatException("the store is encrypted and no password is set", cause);
        }
    }

    private byte[] Pkcs8Of(Pkcs12SafeBag bag, string? keyPassword)
    {
        if (bag is Pkcs12KeyBag plain) return plain.Pkcs8PrivateKey.ToArray();
        ReadOnlyMemory<byte> encrypted = ((Pkcs12ShroudedKeyBag)bag).EncryptedPkcs8PrivateKey;
        return (keyPassword is null ? null : EncryptedKeys.TryDecrypt(encrypted, keyPassword))
            ?? EncryptedKeys.TryDecrypt(encrypted, _password)
            ?? throw new FormatException("the password of the key is wrong: check ssl.key.password");
    }
}
