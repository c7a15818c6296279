using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Security.Tests.Tls;

/// <summary>A key and its certificate, without key identifiers, as the commands in Kafka's documentation make them.</summary>
internal sealed class TestCertificate
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <param name="subject">The common name.</param>
    /// <param name="issuer">Null for a self-signed certificate.</param>
    /// <param name="days">Until it expires; negative when it has.</param>
    /// <param name="extensions">All extensions.</param>
    public TestCertificate(string subject, TestCertificate? issuer = null, int days = 100, params X509Extension[] extensions)
    {
        CertificateRequest request = new($"CN={subject}", _key, HashAlgorithmName.SHA256);
        foreach (X509Extension extension in extensions) request.CertificateExtensions.Add(extension);
        Certificate = request.Create(
            issuer?.Certificate.SubjectName ?? request.SubjectName, X509SignatureGenerator.CreateForECDsa((issuer ?? this)._key),
            DateTimeOffset.UtcNow.AddDays(-10), DateTimeOffset.UtcNow.AddDays(days), RandomNumberGenerator.GetBytes(8));
        Chain = issuer is null ? "" : issuer.Pem + issuer.Chain;
    }

    public X509Certificate2 Certificate { get; }

    public string Pem => Certificate.ExportCertificatePem() + "\n";

    /// <summary>The key, the certificate and those of its issuers in PEM.</summary>
    public string KeyStore => $"{_key.ExportPkcs8PrivateKeyPem()}\n{Pem}{Chain}";

    private string Chain { get; }

    public static TestCertificate Authority(string subject, TestCertificate? issuer = null, int days = 100) =>
        new(subject, issuer, days, new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));

    public static X509Extension Usage(string purpose) => new X509EnhancedKeyUsageExtension([new Oid(purpose)], critical: false);
}
