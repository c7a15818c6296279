using System.Globalization;
using System.IO.Enumeration;
using System.Net;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>Chooses the proxy for an issuer by Java's system properties. Like Java, it ignores variables such as HTTPS_PROXY.</summary>
internal sealed class IssuerProxy(ListenerProperties properties) : IWebProxy
{
    private const string Loopback = "localhost|127.*|[::1]|0.0.0.0|[::]";

    // Java adds loopback to every list but an empty one.
    private readonly string[] _directHosts = properties.SystemPropertyAsGiven(JavaOptions.NonProxyHosts) is var given and not ""
        ? $"{given}|{Loopback}".Split('|', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) : [];

    public ICredentials? Credentials { get; set; }

    /// <exception cref="BrokerConfigException">The host or the port of the proxy that is needed cannot be read.</exception>
    public Uri? GetProxy(Uri destination) =>
        Array.Exists(_directHosts, pattern => FileSystemName.MatchesSimpleExpression(pattern, destination.Host)) ? null
        : destination.Scheme == Uri.UriSchemeHttps ? Read(JavaOptions.HttpsProxyHost, JavaOptions.HttpsProxyPort, defaultPort: "443")
        : Read(JavaOptions.HttpProxyHost, JavaOptions.HttpProxyPort, defaultPort: "80");

    public bool IsBypassed(Uri host) => GetProxy(host) is null;

    private Uri? Read(string hostProperty, string portProperty, string defaultPort)
    {
        if (properties.SystemProperty(hostProperty) is not { } host) return null;
        if (Uri.CheckHostName(host) == UriHostNameType.Unknown)
        {
            throw new BrokerConfigException($"-D{hostProperty}: expected a host name or an address, without scheme, user or port.");
        }

        return ushort.TryParse(properties.SystemProperty(portProperty) ?? defaultPort, CultureInfo.InvariantCulture, out ushort port)
            && port > 0
            ? new UriBuilder(Uri.UriSchemeHttp, host, port).Uri
            : throw new BrokerConfigException($"-D{portProperty}: expected a port from 1 to 65535.");
    }
}
