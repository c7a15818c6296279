using System.Net.Security;
using System.Security.Authentication;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>The protocol versions and cipher suites that a handshake may use; null suites are those of the system.</summary>
internal sealed record TlsAlgorithms(SslProtocols Protocols, CipherSuitesPolicy? Suites)
{
    private const string ProtocolsProperty = "ssl.enabled.protocols";
    private const string SuitesProperty = "ssl.cipher.suites";

    /// <summary>Reads Java's names. As in Java, a version for which no suite is listed is not offered.</summary>
    /// <exception cref="BrokerConfigException">A name is unknown, or no version is left.</exception>
    public static TlsAlgorithms From(ListenerProperties properties)
    {
        SslProtocols protocols = ProtocolsOf(properties.Items(ProtocolsProperty));
        if (OperatingSystem.IsMacOS()) protocols = WithoutTls13(protocols);
        // Java lists this signalling value among the cipher suites.
        TlsCipherSuite[] suites =
            properties.Items(SuitesProperty).Where(static name => name != "TLS_EMPTY_RENEGOTIATION_INFO_SCSV").ToArray(SuiteOf);
        if (suites.Length == 0) return new TlsAlgorithms(protocols, null);
        if (OperatingSystem.IsWindows()) throw new BrokerConfigException($"{SuitesProperty}: on Windows the system decides.");
        SslProtocols ofSuites = suites.Aggregate(SslProtocols.None, static (versions, suite) => versions | VersionOf(suite));
        protocols = protocols == SslProtocols.None ? ofSuites : protocols & ofSuites;
        return protocols != SslProtocols.None ? new TlsAlgorithms(protocols, new CipherSuitesPolicy(suites))
            : throw new BrokerConfigException($"{SuitesProperty} has no cipher suite for a version in {ProtocolsProperty}.");
    }

    private static SslProtocols ProtocolsOf(IReadOnlyList<string> names)
    {
        SslProtocols protocols = SslProtocols.None;
        foreach (string name in names)
        {
            protocols |= name.ToUpperInvariant() switch
            {
                "TLSV1.2" => SslProtocols.Tls12,
                "TLSV1.3" => SslProtocols.Tls13,
                // Many files still list them; Java has disabled them, too.
                "TLSV1" or "TLSV1.1" or "SSLV3" or "SSLV2HELLO" => SslProtocols.None,
                _ => throw Unknown(name),
            };
        }

        return protocols != SslProtocols.None || names.Count == 0 ? protocols : throw Unknown(names[0]);

        static BrokerConfigException Unknown(string name) => new($"{ProtocolsProperty}={name}: expected TLSv1.2 or TLSv1.3.");
    }

    // The TLS library that .NET uses on macOS ends at TLS 1.2.
    private static SslProtocols WithoutTls13(SslProtocols protocols) => protocols != SslProtocols.Tls13
        ? SslProtocols.Tls12 : throw new BrokerConfigException($"{ProtocolsProperty}: macOS needs TLSv1.2.");

    // Java keeps the prefix SSL_ for suites that are older than TLS.
    private static TlsCipherSuite SuiteOf(string name) =>
        name is ['T' or 'S', 'L' or 'S', 'S' or 'L', '_', .. var rest] && Enum.TryParse($"TLS_{rest}", out TlsCipherSuite suite)
            ? suite : throw new BrokerConfigException($"{SuitesProperty}={name}: there is no such cipher suite.");

    private static SslProtocols VersionOf(TlsCipherSuite suite) =>
        suite is >= TlsCipherSuite.TLS_AES_128_GCM_SHA256 and <= TlsCipherSuite.TLS_AES_128_CCM_8_SHA256
            ? SslProtocols.Tls13 : SslProtocols.Tls12;
}
