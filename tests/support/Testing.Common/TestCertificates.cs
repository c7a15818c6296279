using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Testing;

/// <summary>A private certificate authority and the certificates that it issues, as files in a temporary directory.</summary>
public sealed class TestCertificates : IDisposable
{
    public const string Password = "changeit";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("certificates-");
    private readonly X509Certificate2 _authority;

    /// <param name="parent">The authority that signs this one; null for a root.</param>
    /// <param name="isAuthority">False for a signer that is not a certificate authority.</param>
    public TestCertificates(TestCertificates? parent = null, bool isAuthority = true)
    {
        CertificateRequest request = Request(parent is null ? "CN=Authority,O=Example" : "CN=Branch,O=Example");
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        DateTimeOffset end = DateTimeOffset.UtcNow.AddDays(2);
        _authority = parent?.Sign(request, end) ?? request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), end);
        File.WriteAllText(Authority, _authority.ExportCertificatePem());
    }

    /// <summary>The authority's certificate in PEM.</summary>
    public string Authority => Path.Combine(_directory.FullName, "authority.pem");

    /// <summary>A certificate with its key.</summary>
    public X509Certificate2 Issue(string subject, bool isExpired = false)
    {
        CertificateRequest request = Request(subject);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset end = DateTimeOffset.UtcNow.AddHours(isExpired ? -1 : 24);
        using X509Certificate2 signed = Sign(request, end);
        return signed.CopyWithPrivateKey((ECDsa)_keys[^1]);
    }

    /// <summary>The same as a PKCS#12 store in a file.</summary>
    public string IssueStore(string subject)
    {
        string path = Path.Combine(_directory.FullName, $"{_keys.Count}.p12");
        WriteStore(path, subject);
        return path;
    }

    public void WriteStore(string path, string subject) => File.WriteAllBytes(
        path, Issue(subject).Export(X509ContentType.Pkcs12, Password));

    public void Dispose()
    {
        _directory.Delete(recursive: true);
        foreach (AsymmetricAlgorithm key in _keys) key.Dispose();
    }

    private readonly List<AsymmetricAlgorithm> _keys = [];

    private X509Certificate2 Sign(CertificateRequest request, DateTimeOffset end) => request.Create(
        _authority.SubjectName, X509SignatureGenerator.CreateForECDsa((ECDsa)_keys[0]), DateTimeOffset.UtcNow.AddHours(-12), end,
        RandomNumberGenerator.GetBytes(8));

    private CertificateRequest Request(string subject)
    {
        ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _keys.Add(key);
        return new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
    }
}
