using System.Security.Cryptography;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security;

/// <summary>How a node or a tool makes itself known at a listener of others: TLS, a log-in, both or neither.</summary>
public sealed class NodeSecurity
{
    private const int NonceDigits = 48;

    private readonly TlsClient? _tls;
    private readonly LogIn? _logIn;

    private NodeSecurity(TlsClient? tls, LogIn? logIn) => (_tls, _logIn) = (tls, logIn);

    private delegate Task<ISaslClient> LogIn(string host, CancellationToken token);

    /// <summary>Neither.</summary>
    public static NodeSecurity None { get; } = new(null, null);

    /// <summary>Null without TLS.</summary>
    internal TlsStores? Stores => _tls?.Stores;

    /// <summary>Reads the properties of a listener as this node uses it as a client.</summary>
    /// <param name="properties">Those of the listener.</param>
    /// <param name="protocol">PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.</param>
    /// <param name="mechanism">How nodes log in there.</param>
    /// <param name="time">Says when a token is old.</param>
    /// <param name="refused">Told of stores that are not taken and tokens that cannot be had.</param>
    /// <param name="mayBeAlone">Perhaps there is nobody to reach: a log-in that is missing is told, and fails when it is needed.</param>
    /// <exception cref="BrokerConfigException">A store or the log-in is missing or cannot be read.</exception>
    public static NodeSecurity From(
        ListenerProperties properties, string protocol, string mechanism, TimeProvider time, Action<string> refused,
        bool mayBeAlone = false)
    {
        TlsClient? tls = protocol.EndsWith("SSL", StringComparison.Ordinal) ? new TlsClient(properties, refused) : null;
        if (!protocol.StartsWith("SASL_", StringComparison.Ordinal)) return new(tls, null);
        Reconfigurable<LogIn> logIn = new(properties, ["sasl."], ReadLogIn, refused);
        return new(tls, (host, token) => logIn.Current(host, token));

        LogIn ReadLogIn()
        {
            try
            {
                return LogInOf(properties, mechanism, time, refused);
            }
            catch (BrokerConfigException cause) when (mayBeAlone)
            {
                refused($"This node cannot log in at listener {properties.Listener} of other nodes. {cause.Message}");
                return (_, _) => throw new IOException(cause.Message);
            }
        }
    }

    /// <summary>For connections that a node makes in the name of one of its users.</summary>
    public static NodeSecurity ForUser(TlsClient? tls, Func<ISaslClient>? logIn) =>
        new(tls, logIn is null ? null : (_, _) => Task.FromResult(logIn()));

    /// <summary>Random text for one log-in by SCRAM.</summary>
    public static string NewNonce() => RandomNumberGenerator.GetHexString(NonceDigits);

    /// <summary>Begins a log-in at a host; null where nobody logs in.</summary>
    /// <exception cref="IOException">No ticket or token can be had.</exception>
    public async Task<ISaslClient?> BeginLogInAsync(string host, CancellationToken token) =>
        _logIn is null ? null : await _logIn(host, token).ConfigureAwait(false);

    /// <summary>Puts a new connection behind TLS where that is wanted.</summary>
    /// <exception cref="IOException">The other side is not who it should be.</exception>
    public Task<Stream> SecureAsync(Stream connection, string host, CancellationToken token) =>
        _tls?.SecureAsync(connection, host, token) ?? Task.FromResult(connection);

    private static LogIn LogInOf(ListenerProperties properties, string mechanism, TimeProvider time, Action<string> refused)
    {
        ScramHash? hash = ScramHash.Of(mechanism);
        if (hash is null && mechanism is not (SaslMechanisms.Plain or SaslMechanisms.OAuth or SaslMechanisms.Kerberos))
            throw new BrokerConfigException($"There is no log-in by {mechanism}: expected {SaslMechanisms.Listed}.");
        // In Java the name and password of any module serve each mechanism that asks for them.
        JaasModule module = properties.JaasModule(mechanism, orWithOption: "username")
            ?? throw new BrokerConfigException(properties.MissingModule(mechanism));
        if (mechanism == SaslMechanisms.Kerberos) return new KerberosUser(properties, module, time, refused).BeginAsync;
        if (mechanism == SaslMechanisms.OAuth)
        {
            TokenHolder holder = new(properties, module, time, refused);
            return (_, token) => holder.BeginAsync(token);
        }

        if (module.Option("username") is not { } user || module.Option("password") is not { } password)
            throw new BrokerConfigException($"The login module of {properties.JaasProperty(mechanism)} has no username and password.");
        return (_, _) => Task.FromResult<ISaslClient>(
            hash is null ? new PlainClient(user, password) : new ScramClient(hash, user, password, NewNonce(), module.IsOn("tokenauth")));
    }
}
