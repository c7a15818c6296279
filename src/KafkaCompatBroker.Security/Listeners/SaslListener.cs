using System.Security.Cryptography;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>How clients log in at one listener: its mechanisms, their users, and how long a log-in is good.</summary>
public sealed class SaslListener
{
    private const int SaltBytes = 24;
    private const int TokenIterations = 4096;

    private readonly ListenerProperties _properties;
    private readonly Func<MetadataImage> _image;
    private readonly TimeProvider _time;
    private readonly TokenSecret? _tokens;
    private readonly TokenIssuer? _issuer;
    private readonly Dictionary<string, Func<ISaslExchange>> _exchanges = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _lifetimesMs = new(StringComparer.Ordinal);

    /// <summary>Reads the properties of a listener.</summary>
    /// <param name="properties">They.</param>
    /// <param name="image">The latest metadata image, which has the users of SCRAM and the delegation tokens.</param>
    /// <param name="time">Says when tokens are over.</param>
    /// <param name="failed">Told what goes wrong later.</param>
    /// <exception cref="BrokerConfigException">A property cannot be read, or nobody could log in.</exception>
    public SaslListener(ListenerProperties properties, Func<MetadataImage> image, TimeProvider time, Action<string> failed)
    {
        _properties = properties;
        _image = image;
        _time = time;
        _tokens = properties.Text("delegation.token.secret.key") is { Length: > 0 } key ? new TokenSecret(key) : null;
        IReadOnlyList<string> enabled = properties.Items("sasl.enabled.mechanisms");
        _issuer = enabled.Contains(SaslMechanisms.OAuth) ? TokenIssuer.From(properties, time, failed) : null;
        foreach (string mechanism in enabled)
        {
            if (ExchangesOf(mechanism) is { } exchanges) _exchanges[mechanism] = exchanges;
            _lifetimesMs[mechanism] = properties.Number("connections.max.reauth.ms", mechanism);
        }

        // The property is often one for all listeners, of which each has users for a part only.
        foreach (string unused in enabled.Except(_exchanges.Keys))
        {
            string problem = $"Listener {properties.Listener} has no user for {unused}. {WhatIsMissing(unused)}";
            if (_exchanges.Count == 0) throw new BrokerConfigException(problem);
            failed(problem);
        }

        MessageBytesMax = (int)properties.Number("sasl.server.max.receive.size");
        FailureDelay = TimeSpan.FromMilliseconds(properties.Number("connection.failed.authentication.delay.ms"));
    }

    /// <summary>Names as Kafka writes them, in the order of the property.</summary>
    public string[] Mechanisms => [.. _exchanges.Keys];

    /// <summary>sasl.server.max.receive.size</summary>
    public int MessageBytesMax { get; }

    /// <summary>connection.failed.authentication.delay.ms</summary>
    public TimeSpan FailureDelay { get; }

    /// <summary>Completes when what is fetched at the start is there, or it was told why not.</summary>
    public Task Opened => _issuer?.Opened ?? Task.CompletedTask;

    /// <summary>Begins a log-in; null for a mechanism that is not enabled.</summary>
    public ISaslExchange? Begin(string mechanism) => _exchanges.GetValueOrDefault(mechanism)?.Invoke();

    /// <summary>connections.max.reauth.ms; 0 when a log-in is good for as long as the connection.</summary>
    public long LifetimeMs(string mechanism) => _lifetimesMs[mechanism];

    /// <summary>Completes when a message can be judged: a token may have to wait for the keys of its issuer.</summary>
    public Task PrepareFor(string mechanism, ReadOnlySpan<byte> message) =>
        mechanism == SaslMechanisms.OAuth ? _issuer!.PrepareFor(message) : Task.CompletedTask;

    private Func<ISaslExchange>? ExchangesOf(string mechanism)
    {
        if (ScramHash.Of(mechanism) is { } hash)
            return () => new ScramExchange(hash, (name, isTokenId) => Find(hash, name, isTokenId), NodeSecurity.NewNonce());
        return (mechanism, _properties.JaasModule(mechanism)) switch
        {
            (SaslMechanisms.OAuth, _) when _issuer is not null => _issuer.Begin,
            (SaslMechanisms.Kerberos, { } module) => new KerberosService(_properties, module).Begin,
            (SaslMechanisms.Plain, { } module) when new PlainUsers(module.Options) is { Count: > 0 } users =>
                () => new PlainExchange(users),
            _ => null,
        };
    }

    private string WhatIsMissing(string mechanism) => mechanism switch
    {
        SaslMechanisms.Plain => $"Expected {_properties.JaasProperty(mechanism)}="
            + "org.apache.kafka.common.security.plain.PlainLoginModule required user_NAME=\"PASSWORD\";",
        SaslMechanisms.OAuth or SaslMechanisms.Kerberos => _properties.MissingModule(mechanism),
        _ => $"Expected {SaslMechanisms.Listed} in sasl.enabled.mechanisms.",
    };

    private ScramCredential? Find(ScramHash hash, string name, bool isTokenId)
    {
        MetadataImage image = _image();
        if (isTokenId) return FindToken(hash, image, name);
        return image.ScramCredentials.TryGetValue((name, hash.Number), out UserScramCredentialRecord? kept)
            ? new ScramCredential(
                kept.Salt.ToArray(), kept.StoredKey.ToArray(), kept.ServerKey.ToArray(), kept.Iterations, new SaslIdentity(name))
            : null;
    }

    /// <summary>A token's password follows from its id, so nothing of it is kept.</summary>
    private ScramCredential? FindToken(ScramHash hash, MetadataImage image, string tokenId)
    {
        if (_tokens is null || !image.DelegationTokens.TryGetValue(tokenId, out DelegationTokenRecord? token)
            || token.ExpirationTimestamp < _time.GetUtcNow().ToUnixTimeMilliseconds())
        {
            return null;
        }

        string owner = token.Owner[(token.Owner.IndexOf(':', StringComparison.Ordinal) + 1)..];
        return ScramCredential.Of(
            hash, _tokens.PasswordOf(tokenId), RandomNumberGenerator.GetBytes(SaltBytes), TokenIterations,
            new SaslIdentity(owner, IsByToken: true, token.ExpirationTimestamp));
    }
}
