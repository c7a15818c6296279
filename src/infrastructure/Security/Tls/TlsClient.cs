using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>TLS for the side that connects. Dynamic changes apply to new connections.</summary>
/// <param name="properties">The properties ssl.* of a client, or of the listener that a node connects to.</param>
/// <param name="warn">Logs changes that are not applied.</param>
public sealed class TlsClient(ListenerProperties properties, Action<string> warn)
{
    private readonly Reconfigurable<TlsAlgorithms> _algorithms = new(properties, ["ssl."], () => TlsAlgorithms.From(properties), warn);

    internal TlsStores Stores { get; } = new(properties, warn, isServer: false);

    /// <summary>
    /// Whether the node connects on behalf of a user. It then sends no client certificate, and trusts its own certificate under any host
    /// name.
    /// </summary>
    public bool IsForUser { get; init; }

    /// <exception cref="IOException">The handshake failed, or the peer's certificate is not trusted.</exception>
    public async Task<Stream> SecureAsync(Stream connection, string host, CancellationToken token)
    {
        string? problem = null;
        SslStream stream = NodeSslStream.Create(connection);
        try
        {
            SslClientAuthenticationOptions options = Options(host, found => problem = found);
            await NodeSslStream.HandshakeAsync(stream, () => stream.AuthenticateAsClientAsync(options, token)).WithoutHostPool();
            return stream;
        }
        catch (AuthenticationException cause)
        {
            await stream.DisposeAsync().WithoutHostPool();
            throw new IOException(problem ?? cause.GetBaseException().Message, cause);
        }
    }

    /// <summary>The options for one handshake.</summary>
    /// <param name="host">The expected host name of the peer.</param>
    /// <param name="distrusted">Called with the reason when the peer's certificate is rejected.</param>
    public SslClientAuthenticationOptions Options(string host, Action<string> distrusted)
    {
        TlsStores.Contents contents = Stores.Now();
        TlsAlgorithms algorithms = _algorithms.Current;
        bool checksNames = !string.IsNullOrWhiteSpace(properties.Text("ssl.endpoint.identification.algorithm"));
        bool choosesKey = !IsForUser && contents.CanChooseInHandshake;
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            EnabledSslProtocols = algorithms.Protocols,
            CipherSuitesPolicy = algorithms.Suites,
            ClientCertificateContext = IsForUser || choosesKey ? null : contents.ClientContext,
            // It is called before the handshake, too. Without a result it is called again when the server asks for a certificate.
            LocalCertificateSelectionCallback = !choosesKey ? null : (_, _, _, server, authorities) =>
                server is null && authorities.Length == 0 ? null : contents.ChooseFor(authorities)?.Certificate,
            CertificateChainPolicy = PeerTrust.PolicyOf(contents.Trusted),
            RemoteCertificateValidationCallback = (_, shown, chain, errors) =>
            {
                string? problem = shown is not X509Certificate2 certificate ? $"{host} shows no certificate"
                    : IsForUser && contents.Own?.Certificate.RawData.SequenceEqual(certificate.RawData) == true ? null
                    : checksNames && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
                        ? $"the certificate of {certificate.Subject} is not for {host}"
                    : PeerTrust.ProblemOf(certificate, chain!, contents.Trusted);
                if (problem is not null) distrusted(problem);
                return problem is null;
            },
        };
    }
}
