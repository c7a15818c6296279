using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Checks of single certificates that Java makes and the system's chain validation does not.</summary>
public static class CertificateRules
{
    public const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    public const string ClientUsage = "1.3.6.1.5.5.7.3.2";

    private const string RsaKey = "1.2.840.113549.1.1.1";
    private const string Md2WithRsa = "1.2.840.113549.1.1.2";
    private const string Md5WithRsa = "1.2.840.113549.1.1.4";
    private const int RsaBitsMin = 1024;

    public static bool IsValidAt(X509Certificate2 certificate, DateTimeOffset now) =>
        certificate.NotBefore.ToUniversalTime() <= now.UtcDateTime && now.UtcDateTime <= certificate.NotAfter.ToUniversalTime();

    /// <summary>Whether the extended key usage, if there is one, includes a purpose.</summary>
    public static bool Permits(X509Certificate2 certificate, string usage) => certificate.Extensions
        .OfType<X509EnhancedKeyUsageExtension>().All(extension => extension.EnhancedKeyUsages[usage] is not null);

    /// <summary>Null when the certificate may sign others. Version 1 has no extensions; there only a root may.</summary>
    public static string? ProblemAsIssuer(X509Certificate2 certificate)
    {
        bool isAuthority = certificate.Version < 3 ? certificate.Subject == certificate.Issuer
            : certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(static constraints => constraints.CertificateAuthority);
        if (!isAuthority) return "it has signed a certificate but is not a CA (basicConstraints CA:TRUE)";
        return certificate.Extensions.OfType<X509KeyUsageExtension>()
            .All(static usage => usage.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign))
            ? FindWeakKey(certificate) : "it has signed a certificate but its keyUsage lacks keyCertSign";
    }

    /// <summary>Null unless the signature or the key is one that Java's default policy disables.</summary>
    public static string? FindWeakness(X509Certificate2 certificate) =>
        certificate.SignatureAlgorithm.Value is Md2WithRsa or Md5WithRsa ? "it is signed with MD2 or MD5" : FindWeakKey(certificate);

    /// <summary>Verifies a signature by RSA (PKCS#1) or ECDSA; false for other algorithms.</summary>
    public static bool IsSignedBy(X509Certificate2 certificate, X509Certificate2 issuer)
    {
        HashAlgorithmName? named = certificate.SignatureAlgorithm.Value switch
        {
            "1.2.840.113549.1.1.5" or "1.2.840.10045.4.1" => HashAlgorithmName.SHA1,
            "1.2.840.113549.1.1.11" or "1.2.840.10045.4.3.2" => HashAlgorithmName.SHA256,
            "1.2.840.113549.1.1.12" or "1.2.840.10045.4.3.3" => HashAlgorithmName.SHA384,
            "1.2.840.113549.1.1.13" or "1.2.840.10045.4.3.4" => HashAlgorithmName.SHA512,
            _ => null,
        };
        if (named is not { } hash) return false;
        try
        {
            AsnReader parts = new AsnReader(certificate.RawDataMemory, AsnEncodingRules.DER).ReadSequence();
            ReadOnlySpan<byte> signed = parts.ReadEncodedValue().Span;
            _ = parts.ReadEncodedValue();
            byte[] signature = parts.ReadBitString(out _);
            using RSA? rsa = issuer.PublicKey.GetRSAPublicKey();
            using ECDsa? curve = issuer.PublicKey.GetECDsaPublicKey();
            return rsa?.VerifyData(signed, signature, hash, RSASignaturePadding.Pkcs1)
                ?? curve?.VerifyData(signed, signature, hash, DSASignatureFormat.Rfc3279DerSequence) ?? false;
        }
        catch (Exception cause) when (cause is AsnContentException or CryptographicException)
        {
            return false;
        }
    }

    private static string? FindWeakKey(X509Certificate2 certificate)
    {
        if (certificate.PublicKey.Oid.Value != RsaKey) return null;
        using RSA key = certificate.PublicKey.GetRSAPublicKey()!;
        return key.KeySize < RsaBitsMin ? $"its RSA key has fewer than {RsaBitsMin} bits" : null;
    }
}
