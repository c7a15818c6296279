using System.Security.Authentication;
using KafkaCompatBroker.Network.Connecting;

namespace KafkaCompatBroker.Buckets;

/// <summary>The connections to a store and to the services that issue its credentials.</summary>
public static class BucketConnections
{
    // The addresses of a store change, and only a new connection resolves the name again.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    // Only the message of a failed handshake has the reason, under these names of .NET.
    private static readonly string[] UnknownIssuer = ["UntrustedRoot", "PartialChain", "RemoteCertificateChainErrors"];

    /// <summary>It follows no redirects, which would take credentials to another host.</summary>
    public static SocketsHttpHandler CreateHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        PooledConnectionLifetime = ConnectionLifetime,
        ConnectCallback = Connector.ConnectHttpAsync,
        ConnectTimeout = ConnectTimeout,
    };

    /// <summary>The message of a failed connection, with the remedy if the certificate's CA may be unknown.</summary>
    public static string Describe(Exception cause) =>
        cause is AuthenticationException && UnknownIssuer.Any(status => cause.Message.Contains(status, StringComparison.Ordinal))
            ? $"{cause.Message.TrimEnd('.')}. If it comes from your own CA, "
                + (OperatingSystem.IsLinux() ? "set SSL_CERT_FILE to that CA's PEM file" : "add that CA to the system's truststore")
            : cause.Message;
}
