using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Suite.Targets;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Suite.Clients;

/// <summary>
/// Translates the security properties of a Java client into those of librdkafka, with stores in PEM. The programs for KafkaJS and
/// kafka-python read the same file.
/// </summary>
internal static class LibrdkafkaProperties
{
    public const string FileName = "librdkafka.properties";

    /// <summary>Writes the files into a directory that only this user can read.</summary>
    /// <returns>Null, or why the properties cannot be translated.</returns>
    public static string? TryWrite(Endpoint endpoint, ScratchDirectory directory)
    {
        ListenerProperties java = ListenerProperties.OfClient(endpoint.Properties);
        List<string> lines = [$"security.protocol={endpoint.Protocol}"];
        if (endpoint.HasSasl)
        {
            JaasModule? module = java.JaasModule(endpoint.Mechanism, orWithOption: "username");
            if (endpoint.Mechanism is SaslMechanisms.OAuth or SaslMechanisms.Kerberos || module?.IsOn("tokenauth") != false)
            {
                return "the suite configures real clients only for SASL with a user name and a password";
            }

            lines.AddRange(
                $"sasl.mechanism={endpoint.Mechanism}",
                    $"sasl.username={module.Option("username")}", $"sasl.password={module.Option("password")}");
        }

        if (endpoint.HasTls)
        {
            TlsStores.Contents stores = new TlsStores(java, Console.Error.WriteLine, isServer: false).Now();
            bool verifiesHost = endpoint.Properties.GetValueOrDefault("ssl.endpoint.identification.algorithm") != "";
            lines.Add($"ssl.endpoint.identification.algorithm={(verifiesHost ? "https" : "none")}");
            if (stores.Trusted is { } trusted)
            {
                lines.Add($"ssl.ca.location={directory.Write("trusted.pem", trusted.ExportCertificatePems())}");
            }

            if (stores.Own is { } own)
            {
                using AsymmetricAlgorithm key = (AsymmetricAlgorithm?)own.Certificate.GetRSAPrivateKey()
                    ?? own.Certificate.GetECDsaPrivateKey()!;
                string chain = $"{own.Certificate.ExportCertificatePem()}\n{own.Chain.ExportCertificatePems()}\n";
                lines.Add($"ssl.certificate.location={directory.Write("certificate.pem", chain)}");
                lines.Add($"ssl.key.location={directory.Write("key.pem", key.ExportPkcs8PrivateKeyPem())}");
            }
        }

        directory.Write(FileName, string.Join('\n', lines) + "\n");
        return null;
    }
}
