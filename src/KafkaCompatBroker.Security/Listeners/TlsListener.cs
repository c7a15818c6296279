using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>TLS at one listener: what it shows, what it asks of clients, and who they are by their certificates.</summary>
public sealed class TlsListener
{
    private const string None = "none";
    private const string Required = "required";
    private const string ClientAuth = "ssl.client.auth";
    private const string Rules = "ssl.principal.mapping.rules";

    private readonly PrincipalRules _rules;
    private readonly string _clientAuth;
    private readonly SslProtocols _protocols;
    private readonly CipherSuitesPolicy? _suites;
    private volatile KnownOptions? _known;

    /// <param name="properties">Those of the listener.</param>
    /// <param name="withSasl">Clients log in as well: then only the listener's own ssl.client.auth counts.</param>
    /// <param name="refused">Told of stores that are not taken.</param>
    /// <exception cref="BrokerConfigException">A store cannot be opened, or a property not read.</exception>
    public TlsListener(ListenerProperties properties, bool withSasl, Action<string> refused)
    {
        Stores = new TlsStores(properties, refused);
        if (Stores.Now().Own is null)
        {
            throw new BrokerConfigException(
                $"Listener {properties.Listener} uses TLS and has no certificate: set ssl.keystore.location, or ssl.keystore.key with "
                + "ssl.keystore.certificate.chain.");
        }

        _clientAuth = (withSasl ? properties.Own(ClientAuth) ?? None : properties.Text(ClientAuth) ?? None).Trim().ToLowerInvariant();
        if (_clientAuth is not (None or Required or "requested"))
            throw new BrokerConfigException($"{ClientAuth}={_clientAuth} of {properties.Listener}: expected required, requested or none.");
        _protocols = TlsNames.Protocols(properties);
        _suites = TlsNames.Suites(properties);
        _rules = OperatorInput.Read(Rules, () => new PrincipalRules(properties.Text(Rules) ?? ""));
    }

    public TlsStores Stores { get; }

    public bool AsksForCertificates => _clientAuth != None;

    public bool RequiresCertificates => _clientAuth == Required;

    /// <summary>What the next handshake goes by.</summary>
    public SslServerAuthenticationOptions Options()
    {
        TlsStores.Contents contents = Stores.Now();
        if (_known is { } known && ReferenceEquals(known.Contents, contents)) return known.Options;
        SslServerAuthenticationOptions options = new()
        {
            ServerCertificateContext = contents.Shown,
            CertificateChainPolicy = PeerTrust.PolicyOf(contents.Trusted),
            EnabledSslProtocols = _protocols,
            CipherSuitesPolicy = _suites,
            ClientCertificateRequired = _clientAuth != None,
            // A resumed session would not show the client's certificate again.
            AllowTlsResume = _clientAuth == None,
            AllowRenegotiation = false,
            RemoteCertificateValidationCallback = (_, certificate, chain, _) => IsWelcome(certificate, chain, contents.Trusted),
        };
        _known = new KnownOptions(contents, options);
        return options;
    }

    /// <summary>Who a client is by its certificate; null when no rule gives it a name.</summary>
    public Principal? PrincipalOf(X509Certificate2? certificate)
    {
        if (certificate is null) return Principal.Anonymous;
        try
        {
            return _rules.NameOf(DistinguishedName.Print(certificate.SubjectName.RawData)) is { } name
                ? new Principal(Principal.UserType, name) : null;
        }
        catch (Exception cause) when (cause is AsnContentException or RegexMatchTimeoutException)
        {
            return null;
        }
    }

    private bool IsWelcome(X509Certificate? shown, X509Chain? chain, X509Certificate2Collection? trusted)
    {
        if (_clientAuth == None) return true;
        string? problem = shown is X509Certificate2 certificate ? PeerTrust.ProblemOf(certificate, chain!, trusted)
            : _clientAuth == Required ? "there is none, and ssl.client.auth is required" : null;
        return problem is null ? true : throw new InvalidCredentialException($"the client's certificate is refused: {problem}");
    }

    // One object, so that handshakes on other threads see both or neither.
    private sealed record KnownOptions(TlsStores.Contents Contents, SslServerAuthenticationOptions Options);
}
