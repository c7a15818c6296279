using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>Opens a key and its authority as a node would, before any node depends on them.</summary>
internal static class CertificateCheck
{
    /// <exception cref="ToolFailure">Peers that trust the authority would refuse the certificate of this host.</exception>
    public static X509Certificate2 Require(string keyFile, string authorityFile, string host) =>
        Require(keyFile, StoresOf(keyFile, authorityFile), host).Certificate;

    public static OwnCertificate Require(string name, ListenerProperties stores, string host)
    {
        TlsStores.Contents contents = Open(stores).Now();
        OwnCertificate own = contents.Own!;
        string? problem = !own.Certificate.MatchesHostname(host) ? $"it does not name {host}"
            : !CertificateRules.Permits(own.Certificate, CertificateRules.ServerUsage) ? "its extended key usage lacks serverAuth"
            : contents.Distrusts(own) is { } distrust ? $"{distrust} ({stores.Text("ssl.truststore.location")})" : null;
        return problem is null ? own : throw new ToolFailure($"The certificate in {name} cannot be used: {problem}.");
    }

    public static ListenerProperties StoresOf(string keyFile, string authorityFile) => ListenerProperties.OfClient(
        new Dictionary<string, string> { ["ssl.keystore.location"] = keyFile, ["ssl.truststore.location"] = authorityFile });

    public static TlsStores Open(ListenerProperties stores) => new(stores, static _ => { }, isServer: true);

    /// <summary>The certificates of a trust store, each in PEM.</summary>
    public static string[] AuthoritiesIn(string file) => AuthoritiesOf("ssl.truststore.location", file);

    public static string[] AuthoritiesOf(string property, string value) =>
    [
        .. Open(ListenerProperties.OfClient(new Dictionary<string, string> { [property] = value })).Now().Trusted?
            .Select(static authority => PemOf([authority])) ?? [],
    ];

    /// <summary>Whether some CAs lack a trusted one that is newer than all of them, as in an old copy of a directory.</summary>
    public static bool IsOlder(string[] authorities, string[] trusted) =>
        trusted.Except(authorities).Any(other => authorities.All(authority => StartOf(authority) < StartOf(other)));

    /// <summary>As running nodes name a CA.</summary>
    public static string FingerprintOf(string authority)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(authority);
        return ListenerTrust.FingerprintOf(certificate);
    }

    public static string PemOf(IEnumerable<X509Certificate2> certificates) =>
        string.Concat(certificates.Select(static certificate => $"{certificate.ExportCertificatePem()}\n"));

    private static DateTime StartOf(string authority)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(authority);
        return certificate.NotBefore.ToUniversalTime();
    }
}
