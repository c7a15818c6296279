using System.Security.Cryptography;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security;

/// <summary>How a node or a tool secures its outgoing connections: TLS, SASL authentication, both or neither.</summary>
public sealed class NodeSecurity
{
    private const int NonceDigits = 48;

    private readonly TlsClient? _tls;
    private readonly SaslClientFactory? _createSaslClient;

    private NodeSecurity(TlsClient? tls, SaslClientFactory? createSaslClient)
    {
        _tls = tls;
        _createSaslClient = createSaslClient;
    }

    private delegate Task<ISaslClient> SaslClientFactory(string host, CancellationToken token);

    /// <summary>Neither TLS nor SASL.</summary>
    public static NodeSecurity None { get; } = new(null, null);

    /// <summary>Opens the sockets that are then secured.</summary>
    public Connector Connector { get; private init; } = new();

    public bool HasSasl => _createSaslClient is not null;

    /// <summary>Null without TLS.</summary>
    internal TlsStores? Stores => _tls?.Stores;

    /// <summary>Reads the properties of a listener that this node connects to as a client.</summary>
    /// <param name="properties">The properties of the listener.</param>
    /// <param name="protocol">PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.</param>
    /// <param name="mechanism">The SASL mechanism that nodes use on that listener.</param>
    /// <param name="time">Decides when a token must be refreshed.</param>
    /// <param name="warn">Logs stores that are rejected and tokens that cannot be fetched.</param>
    /// <param name="mayBeAlone">
    /// There may be no other node to connect to, so missing credentials are only logged, and fail when they are needed.
    /// </param>
    /// <exception cref="BrokerConfigException">A store or the credentials are missing or cannot be read.</exception>
    public static NodeSecurity From(
        ListenerProperties properties, string protocol, string mechanism, TimeProvider time, Action<string> warn,
        bool mayBeAlone = false)
    {
        TlsClient? tls = protocol.EndsWith("SSL", StringComparison.Ordinal) ? new TlsClient(properties, warn) : null;
        if (!protocol.StartsWith("SASL_", StringComparison.Ordinal)) return new(tls, null);
        Reconfigurable<SaslClientFactory> createSaslClient = new(properties, ListenerProperties.SaslNameParts, ReadSaslClientFactory, warn);
        return new(tls, (host, token) => createSaslClient.Current(host, token));

        SaslClientFactory ReadSaslClientFactory()
        {
            try
            {
                return BuildSaslClientFactory(properties, mechanism, time, warn);
            }
            catch (BrokerConfigException cause) when (mayBeAlone)
            {
                warn($"This node cannot authenticate to listener {properties.Listener} of other nodes. {cause.Message}");
                return (_, _) => throw new IOException(cause.Message);
            }
        }
    }

    /// <summary>For connections that a node makes on behalf of a user.</summary>
    public static NodeSecurity ForUser(TlsClient? tls, Func<ISaslClient>? createSaslClient) =>
        new(tls, createSaslClient is null ? null : (_, _) => Task.FromResult(createSaslClient()));

    public NodeSecurity With(Connector connector) => new(_tls, _createSaslClient) { Connector = connector };

    /// <summary>A random nonce for one SCRAM authentication.</summary>
    public static string NewNonce() => RandomNumberGenerator.GetHexString(NonceDigits);

    /// <summary>Begins SASL authentication with a host; null without SASL.</summary>
    /// <exception cref="IOException">No ticket or token can be obtained.</exception>
    public async Task<ISaslClient?> BeginAuthenticationAsync(string host, CancellationToken token) =>
        _createSaslClient is null ? null : await _createSaslClient(host, token).WithoutHostPool();

    /// <summary>Performs the TLS handshake on a new connection, if TLS is configured.</summary>
    /// <exception cref="IOException">The handshake failed, or the peer's certificate is not trusted.</exception>
    public Task<Stream> SecureAsync(Stream connection, string host, CancellationToken token) =>
        _tls?.SecureAsync(connection, host, token) ?? Task.FromResult(connection);

    private static SaslClientFactory BuildSaslClientFactory(
        ListenerProperties properties, string mechanism, TimeProvider time, Action<string> warn)
    {
        ScramHash? hash = ScramHash.Of(mechanism);
        if (hash is null && mechanism is not (SaslMechanisms.Plain or SaslMechanisms.OAuth or SaslMechanisms.Kerberos))
        {
            throw new BrokerConfigException($"Unsupported SASL mechanism {mechanism}: expected {SaslMechanisms.Listed}.");
        }

        // In Java, the username and password of any login module work for every mechanism that needs them.
        JaasModule module = properties.JaasModule(mechanism, orWithOption: "username")
            ?? throw new BrokerConfigException(properties.MissingModule(mechanism));
        if (mechanism == SaslMechanisms.Kerberos) return new KerberosUser(properties, module, time, warn).BeginAsync;
        if (mechanism == SaslMechanisms.OAuth)
        {
            TokenHolder holder = new(properties, module, time, warn);
            return (_, token) => holder.BeginAsync(token);
        }

        if (module.Option("username") is not { } user || module.Option("password") is not { } password)
        {
            throw new BrokerConfigException($"The login module of {properties.JaasProperty(mechanism)} has no username and password.");
        }

        return (_, _) => Task.FromResult<ISaslClient>(
            hash is null ? new PlainClient(user, password) : new ScramClient(hash, user, password, NewNonce(), module.IsOn("tokenauth")));
    }
}
