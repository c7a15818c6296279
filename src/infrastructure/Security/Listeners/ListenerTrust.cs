using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>The CAs that a running listener uses.</summary>
/// <param name="Listener">Its name.</param>
/// <param name="Trusted">Its trust store.</param>
/// <param name="Issuer">The one of them above its own certificate, if any.</param>
public sealed record ListenerTrust(string Listener, X509Certificate2[] Trusted, X509Certificate2? Issuer)
{
    /// <summary>How the subject of every CA begins that kafka-broker cluster makes.</summary>
    public const string OwnSubjectPrefix = "CN=Kafka cluster ";

    /// <summary>The manual of 0.3.0 made this CA. Its successors keep the subject.</summary>
    public const string EarlierSubject = "CN=Kafka CA";

    /// <summary>Other trust stores may have several CAs for good.</summary>
    public bool IsInRotation => Trusted.Length > 1
        && Trusted.Any(static ca => ca.Subject == EarlierSubject || ca.Subject.StartsWith(OwnSubjectPrefix, StringComparison.Ordinal));

    public static string FingerprintOf(X509Certificate2 certificate) => certificate.GetCertHashString(HashAlgorithmName.SHA256);
}
