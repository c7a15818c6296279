using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The cluster's own certificate authority, in the operator's directory.</summary>
internal sealed class ClusterAuthority(string directory, DateTimeOffset now)
{
    public const string ServerUnit = "OU=Kafka server";
    public const string KeyFile = "ca.key";

    /// <summary>The organizational unit that makes a certificate of this authority that of a node.</summary>
    public const string NodeUnit = "Kafka node";

    // The manual of 0.3.0 made this authority, and certificates without a unit. A running node refuses a change of its subject.
    private const string EarlierSubject = ListenerTrust.EarlierSubject;

    private const int AuthorityYears = 10;
    private const int AuthorityKeyBits = 3072;
    private const int NodeKeyBits = 2048;
    private const int SerialBytes = 16;

    public string CertificatePath { get; private init; } = Path.Combine(directory, NodeFolder.Authority);

    public bool HasKey => File.Exists(KeyPath);

    private string KeyPath { get; init; } = Path.Combine(directory, KeyFile);

    // The clock of a node or a client may be behind.
    private DateTimeOffset Start => now.AddDays(-1);

    public void Create(string name) => CreateAs(ListenerTrust.OwnSubjectPrefix + name);

    public void CopyFrom(string source)
    {
        PrivateFiles.Write(KeyPath, InputFile.ReadText(Path.Combine(source, KeyFile)));
        PrivateFiles.Write(CertificatePath, InputFile.ReadText(Path.Combine(source, NodeFolder.Authority)));
    }

    /// <summary>Needs only the certificate of the old authority.</summary>
    public void Replace(ToolContext context)
    {
        using X509Certificate2 old = X509Certificate2.CreateFromPem(CertificateCheck.AuthoritiesIn(CertificatePath)[0]);
        PrivateFiles.KeepPrevious(context, KeyPath);
        PrivateFiles.KeepPrevious(context, CertificatePath);
        if (old.Subject == EarlierSubject) CreateAs(EarlierSubject);
        else Create($"{RandomId.Next()}");
    }

    /// <summary>Gives a folder a new certificate. It keeps its key, unless another authority has certified that.</summary>
    public void Certify(NodeFolder folder, string host, int days) => Issue(folder, host, days, isNode: true);

    /// <summary>The same for the key that a machine uses until it makes the step "use" of a rotation.</summary>
    public void CertifyForInterim(NodeFolder folder, string host, int days) => Issue(folder, host, days, isNode: true, NodeFolder.Interim);

    /// <summary>A CA that <see cref="Replace"/> has replaced; null if its key was not kept.</summary>
    public ClusterAuthority? FindPrevious(string certificate) => (
        from certificatePath in PrivateFiles.FindPrevious(CertificatePath)
        where CertificateCheck.AuthoritiesIn(certificatePath).FirstOrDefault() == certificate
        from keyPath in PrivateFiles.FindPrevious(KeyPath)
        where ArePair(certificatePath, keyPath)
        select new ClusterAuthority(directory, now) { CertificatePath = certificatePath, KeyPath = keyPath }).FirstOrDefault();

    /// <summary>For a node of another site: neither the subject nor the usage of this certificate lets it log in as a node.</summary>
    public void CertifyForClients(NodeFolder folder, string host, int days) => Issue(folder, host, days, isNode: false);

    private void CreateAs(string subject)
    {
        using RSA key = RSA.Create(AuthorityKeyBits);
        CertificateRequest request = Request(subject, key, X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        using X509Certificate2 certificate = request.CreateSelfSigned(Start, now.AddYears(AuthorityYears));
        PrivateFiles.Write(KeyPath, $"{key.ExportPkcs8PrivateKeyPem()}\n");
        PrivateFiles.Write(CertificatePath, $"{certificate.ExportCertificatePem()}\n");
    }

    private void Issue(NodeFolder folder, string host, int days, bool isNode, string prefix = "")
    {
        const string Remedy = "kafka-broker cluster renew --new-authority replaces the CA.";
        if (!HasKey) throw new ToolFailure($"{KeyPath} is missing. Name the directory of the cluster with --dir. If it is lost, {Remedy}");
        string keyFile = folder[prefix + (isNode ? NodeFolder.Key : NodeFolder.CompanyKey)];
        try
        {
            using X509Certificate2 authority = X509Certificate2.CreateFromPemFile(CertificatePath, KeyPath);
            if (authority.NotAfter < now)
            {
                throw new ToolFailure($"{CertificatePath} has expired on {authority.NotAfter:yyyy-MM-dd}. {Remedy}");
            }

            if (CertificateRules.ProblemAsIssuer(authority) is not null)
            {
                throw new ToolFailure($"{CertificatePath} cannot sign: it needs basicConstraints CA:TRUE, keyCertSign and a strong key.");
            }

            // The overload that takes the CA's certificate needs the same algorithm for both keys.
            using RSA? rsa = authority.GetRSAPrivateKey();
            using ECDsa? curve = authority.GetECDsaPrivateKey();
            X509SignatureGenerator signer = rsa is not null ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
                : X509SignatureGenerator.CreateForECDsa(curve ?? throw new CryptographicException("It needs an RSA or EC key."));
            using RSA key = RSA.Create(NodeKeyBits);
            if (isNode && File.Exists(keyFile) && !IsOfOther(keyFile, authority)) key.ImportFromPem(File.ReadAllText(keyFile));
            using X509Certificate2 certificate = RequestFor(folder, host, key, authority, isNode).Create(
                authority.SubjectName, signer, Start < authority.NotBefore ? authority.NotBefore : Start,
                (authority.NotAfter - now).TotalDays < days ? authority.NotAfter : now.AddDays(days),
                RandomNumberGenerator.GetBytes(SerialBytes));
            PrivateFiles.Write(
                folder[prefix + (isNode ? NodeFolder.Authority : NodeFolder.CompanyAuthority)], File.ReadAllText(CertificatePath));

            // The Schema Registry sends the CA too, which need not be in the truststore of its listener.
            PrivateFiles.Write(keyFile, $"{key.ExportPkcs8PrivateKeyPem()}\n{CertificateCheck.PemOf([certificate, authority])}");
        }
        catch (Exception cause) when (cause is CryptographicException or ArgumentException)
        {
            throw new ToolFailure($"Cannot certify {host} with {KeyPath} and {CertificatePath}: {cause.Message}");
        }
    }

    private static bool ArePair(string certificatePath, string keyPath)
    {
        try
        {
            X509Certificate2.CreateFromPemFile(certificatePath, keyPath).Dispose();
            return true;
        }
        catch (Exception cause) when (cause is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    private static bool IsOfOther(string keyFile, X509Certificate2 authority)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(keyFile);
        return chain is [var own, ..] && !CertificateRules.IsSignedBy(own, authority);
    }

    private static CertificateRequest RequestFor(NodeFolder folder, string host, RSA key, X509Certificate2 authority, bool isNode)
    {
        string unit = !isNode ? $",{ServerUnit}" : authority.Subject == EarlierSubject ? "" : $",OU={NodeUnit}";
        CertificateRequest request =
            Request($"CN={host}{unit}", key, X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment);
        SubjectAlternativeNameBuilder names = new();
        foreach (string name in folder.Names.Prepend(host).Union([folder.ClientName ?? host]))
        {
            if (IPAddress.TryParse(name, out IPAddress? address)) names.AddIpAddress(address);
            else names.AddDnsName(name);
        }

        OidCollection usages = [new(CertificateRules.ServerUsage)];
        if (isNode) usages.Add(new(CertificateRules.ClientUsage));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        foreach (var identifier in authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>())
        {
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(identifier));
        }

        return request;
    }

    private static CertificateRequest Request(string subject, RSA key, X509KeyUsageFlags usage)
    {
        CertificateRequest request = new(subject, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }
}
