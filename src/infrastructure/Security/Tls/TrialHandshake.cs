using System.Net.Security;
using System.Security.Authentication;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>
/// Lets a server respond to one ClientHello in memory. OpenSSL rejects a short key, a SHA-1 signature or cipher suites that do not fit the
/// key only during a handshake; without this trial a listener would start and then fail every connection.
/// </summary>
internal static class TrialHandshake
{
    /// <summary>Null when the server can respond, otherwise OpenSSL's reason.</summary>
    public static string? FindProblem(OwnCertificate own, TlsAlgorithms algorithms)
    {
        if (!OperatingSystem.IsLinux()) return null;
        using OneFlight client = new([]);
        string? problem = Run(client, stream => stream.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = "",
            EnabledSslProtocols = algorithms.Protocols,
            CipherSuitesPolicy = algorithms.Suites,
        }));
        using OneFlight server = new([.. client.Sent]);
        return problem ?? Run(server, stream => stream.AuthenticateAsServer(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(own.Certificate, own.Chain, offline: true),
            EnabledSslProtocols = algorithms.Protocols,
            CipherSuitesPolicy = algorithms.Suites,
            AllowTlsResume = false,
        }));
    }

    private static string? Run(OneFlight transport, Action<SslStream> authenticate)
    {
        using SslStream stream = new(transport);
        try
        {
            authenticate(stream);
        }
        catch (AuthenticationException cause)
        {
            return cause.GetBaseException().Message;
        }
        catch (IOException)
        {
            // The side has sent its flight and found the end of the input.
        }

        return null;
    }

    private sealed class OneFlight(byte[] received) : MemoryStream(received)
    {
        public List<byte> Sent { get; } = [];

        public override void Write(ReadOnlySpan<byte> buffer) => Sent.AddRange(buffer);

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));
    }
}
