using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace KafkaCompatBroker.Security.Tls;

/// <summary>TLS for the side that connects, as the properties ssl.* say.</summary>
/// <param name="properties">They.</param>
/// <param name="refused">Told of stores that are not taken.</param>
public sealed class TlsClient(ListenerProperties properties, Action<string> refused)
{
    private readonly TlsStores _stores = new(properties, refused);
    private readonly SslProtocols _protocols = TlsNames.Protocols(properties);
    private readonly CipherSuitesPolicy? _suites = TlsNames.Suites(properties);
    private readonly bool _checksNames = !string.IsNullOrWhiteSpace(properties.Text("ssl.endpoint.identification.algorithm"));

    /// <summary>A node connects for one of its users: it does not lend its certificate, and knows itself by it under any name.</summary>
    public bool IsForUser { get; init; }

    /// <exception cref="IOException">The other side is not who it should be.</exception>
    public async Task<Stream> SecureAsync(Stream connection, string host, CancellationToken token)
    {
        string? problem = null;
        SslStream stream = new(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(Options(host, found => problem = found), token).ConfigureAwait(false);
            return stream;
        }
        catch (AuthenticationException cause)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw new IOException(problem ?? cause.GetBaseException().Message, cause);
        }
    }

    /// <summary>What one handshake goes by.</summary>
    /// <param name="host">Who the other side should be.</param>
    /// <param name="distrusted">Told what is wrong with its certificate.</param>
    public SslClientAuthenticationOptions Options(string host, Action<string> distrusted)
    {
        TlsStores.Contents contents = _stores.Now();
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            EnabledSslProtocols = _protocols,
            CipherSuitesPolicy = _suites,
            ClientCertificateContext = IsForUser ? null : contents.Shown,
            CertificateChainPolicy = PeerTrust.PolicyOf(contents.Trusted),
            RemoteCertificateValidationCallback = (_, shown, chain, errors) =>
            {
                string? problem = shown is not X509Certificate2 certificate ? $"{host} shows no certificate"
                    : IsForUser && contents.Own?.Certificate.RawData.SequenceEqual(certificate.RawData) == true ? null
                    : _checksNames && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
                        ? $"the certificate of {certificate.Subject} is not for {host}"
                    : PeerTrust.ProblemOf(certificate, chain!, contents.Trusted);
                if (problem is not null) distrusted(problem);
                return problem is null;
            },
        };
    }
}
