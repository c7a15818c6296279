using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>
/// The certificates that a company has issued, for clients and browsers. Nodes never trust its authority among themselves, because it
/// also certifies other machines and people.
/// </summary>
/// <param name="source">Has ca.pem, and HOST.crt and HOST.key for each host.</param>
/// <param name="directory">The operator's directory. It keeps the authority that clients trust, which a renewal must not change.</param>
internal sealed class CompanyCertificates(string source, string directory)
{
    private readonly string _kept = Path.Combine(directory, NodeFolder.CompanyAuthority);

    public void CopyTo(NodeFolder folder, string host, string? clientName)
    {
        string authority = File.Exists(_kept) ? _kept : Path.Combine(source, NodeFolder.Authority);
        string chain = Path.Combine(source, $"{host}.crt");
        ListenerProperties stores = ListenerProperties.OfClient(new Dictionary<string, string>
        {
            ["ssl.keystore.certificate.chain"] = InputFile.ReadText(chain),
            ["ssl.keystore.key"] = InputFile.ReadText(Path.Combine(source, $"{host}.key")),
            ["ssl.truststore.location"] = authority,
        });
        try
        {
            OwnCertificate own = CertificateCheck.Require(chain, stores, clientName ?? host);
            string trusted = CertificateCheck.PemOf(CertificateCheck.Open(stores).Now().Trusted!);
            if (authority != _kept) PrivateFiles.Write(_kept, trusted);
            PrivateFiles.Write(folder[NodeFolder.CompanyAuthority], trusted);

            // Apache Kafka reads only keys in PKCS#8.
            using var key = own.Certificate.GetRSAPrivateKey() ?? (AsymmetricAlgorithm)own.Certificate.GetECDsaPrivateKey()!;
            PrivateFiles.Write(
                folder[NodeFolder.CompanyKey],
                $"{key.ExportPkcs8PrivateKeyPem()}\n{CertificateCheck.PemOf([own.Certificate, .. own.Chain])}");
        }
        catch (BrokerConfigException cause)
        {
            throw new ToolFailure($"{chain} and its key cannot be used: {cause.Message}");
        }
    }
}
