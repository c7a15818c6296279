using System.Net.Security;
using System.Security.Authentication;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>Java's names of protocols and cipher suites.</summary>
internal static class TlsNames
{
    /// <exception cref="BrokerConfigException">A protocol is unknown, or all are too old to be safe.</exception>
    public static SslProtocols Protocols(ListenerProperties properties)
    {
        IReadOnlyList<string> names = properties.Items("ssl.enabled.protocols");
        SslProtocols protocols = SslProtocols.None;
        foreach (string name in names)
        {
            protocols |= name.ToUpperInvariant() switch
            {
                "TLSV1.2" => SslProtocols.Tls12,
                "TLSV1.3" => SslProtocols.Tls13,
                // Many files still list them; Java does not speak them any more either.
                "TLSV1" or "TLSV1.1" or "SSLV3" or "SSLV2HELLO" => SslProtocols.None,
                _ => throw Unknown(name),
            };
        }

        return protocols != SslProtocols.None || names.Count == 0 ? protocols : throw Unknown(names[0]);

        static BrokerConfigException Unknown(string name) => new($"ssl.enabled.protocols={name}: expected TLSv1.2 or TLSv1.3.");
    }

    /// <exception cref="BrokerConfigException">A suite is unknown.</exception>
    public static CipherSuitesPolicy? Suites(ListenerProperties properties)
    {
        // Java lists a signal among the suites.
        List<string> names = [.. properties.Items("ssl.cipher.suites").Where(static name => name != "TLS_EMPTY_RENEGOTIATION_INFO_SCSV")];
        if (names.Count == 0) return null;
        if (OperatingSystem.IsWindows()) throw new BrokerConfigException("ssl.cipher.suites: on Windows the system decides.");
        return new CipherSuitesPolicy([.. names.Select(static name => Enum.TryParse(name, out TlsCipherSuite suite)
            ? suite : throw new BrokerConfigException($"ssl.cipher.suites={name}: there is no such cipher suite."))]);
    }
}
