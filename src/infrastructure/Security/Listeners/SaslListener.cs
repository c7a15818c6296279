using System.Security.Cryptography;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.Listeners;

/// <summary>
/// SASL at one listener: its mechanisms, their users, and the lifetime of sessions. Dynamic changes apply from the next authentication on.
/// </summary>
public sealed class SaslListener
{
    private const int SaltBytes = 24;
    private const int TokenIterations = 4096;
    private const string Handler = "sasl.server.callback.handler.class";
    private const string EnabledMechanisms = "sasl.enabled.mechanisms";

    private readonly ListenerProperties _properties;
    private readonly Func<MetadataImage> _image;
    private readonly TimeProvider _time;
    private readonly Action<string> _warn;

    // Separate from the other settings, so that a change of users does not discard the keys of the issuer.
    private readonly Reconfigurable<TokenIssuer?> _issuer;
    private readonly Reconfigurable<Settings> _settings;

    /// <param name="properties">The properties of the listener.</param>
    /// <param name="isLoopback">Whether it is bound only to loopback.</param>
    /// <param name="image">The latest metadata image, which has the users of SCRAM and the delegation tokens.</param>
    /// <param name="time">Decides when tokens expire.</param>
    /// <param name="warn">Logs mechanisms without users, and what fails later.</param>
    /// <exception cref="BrokerConfigException">A property cannot be read, or no client could authenticate.</exception>
    public SaslListener(ListenerProperties properties, bool isLoopback, Func<MetadataImage> image, TimeProvider time, Action<string> warn)
    {
        _properties = properties;
        _image = image;
        _time = time;
        _warn = warn;
        _issuer = new Reconfigurable<TokenIssuer?>(
            properties, IssuerKeys.NameParts,
            () => properties.Items(EnabledMechanisms).Contains(SaslMechanisms.OAuth)
                ? TokenIssuer.From(properties, isLoopback, time, warn) : null,
            warn);
        // A listener whose last user is removed while it runs must not keep that user, so only the first reading insists on one.
        _settings = new Reconfigurable<Settings>(properties, NameParts, () => ReadSettings(needsUser: _settings is null), warn);
    }

    /// <summary>Names as Kafka writes them, in the order of the property.</summary>
    public string[] Mechanisms => [.. _settings.Current.Exchanges.Keys];

    /// <summary>sasl.server.max.receive.size</summary>
    public int MessageBytesMax => _settings.Current.MessageBytesMax;

    /// <summary>connection.failed.authentication.delay.ms</summary>
    public TimeSpan FailureDelay => _settings.Current.FailureDelay;

    /// <summary>Completes when the issuer's keys have been fetched, or the failure has been logged.</summary>
    public Task Opened => _issuer.Current?.Opened ?? Task.CompletedTask;

    /// <summary>Whether anybody can make a token that names any user.</summary>
    public bool AcceptsUnsignedTokens => Mechanisms.Contains(SaslMechanisms.OAuth) && _issuer.Current is { AcceptsUnsignedTokens: true };

    /// <summary>Is unequal to an earlier value if the users, or the rules for tokens, may have changed since.</summary>
    public (object Settings, object Scram) Users => (_settings.Current, _image().ScramCredentials);

    /// <summary>The names of all properties that SASL depends on contain one of these.</summary>
    internal static string[] NameParts { get; } = ["sasl.", "connections.max.reauth.", "authentication.delay.", "delegation.token."];

    private string PlainUsersProperty => _properties.JaasProperty(SaslMechanisms.Plain);

    /// <summary>Begins an authentication; null for a mechanism that is not enabled, or whose users are not known.</summary>
    public ISaslExchange? Begin(string mechanism)
    {
        Settings settings = _settings.Current;

        // The list of the properties file may have users that the provider's list has revoked.
        bool lacksUsers = mechanism == SaslMechanisms.Plain && !settings.HasDynamicUsers && _properties.IsProvided(PlainUsersProperty);
        return lacksUsers ? null : settings.Exchanges.GetValueOrDefault(mechanism)?.Invoke();
    }

    /// <summary>connections.max.reauth.ms; 0 when a session lasts as long as the connection.</summary>
    public long LifetimeMs(string mechanism) => _settings.Current.LifetimesMs[mechanism];

    /// <summary>Completes when a message can be validated: a token may have to wait for the keys of its issuer.</summary>
    public Task PrepareFor(string mechanism, ReadOnlySpan<byte> message) =>
        mechanism == SaslMechanisms.OAuth && _issuer.Current is { } issuer ? issuer.PrepareFor(message) : Task.CompletedTask;

    /// <inheritdoc cref="TokenIssuer.IsIssuerOf"/>
    public bool ExpectsIssuerOf(JwtToken token) => _issuer.Current?.IsIssuerOf(token) == true;

    private Settings ReadSettings(bool needsUser)
    {
        bool hasDynamicUsers = _properties.IsDynamic(PlainUsersProperty);
        IReadOnlyList<string> enabled = _properties.Items(EnabledMechanisms);
        Dictionary<string, Func<ISaslExchange>> exchanges = new(StringComparer.Ordinal);
        foreach (string mechanism in enabled)
        {
            if (ExchangesOf(mechanism) is { } begin) exchanges[mechanism] = begin;
        }

        // The property is often shared by all listeners, and each has users for only some of the mechanisms.
        foreach (string unused in enabled.Except(exchanges.Keys))
        {
            string problem = $"Listener {_properties.Listener} has no user for {unused}. {WhatIsMissing(unused)}";
            if (needsUser && exchanges.Count == 0) throw new BrokerConfigException(problem);
            _warn(problem);
        }

        // For all mechanisms: an authentication may finish after its mechanism was disabled.
        string[] known =
            [SaslMechanisms.Plain, SaslMechanisms.OAuth, SaslMechanisms.Kerberos, ScramHash.Sha256.Mechanism, ScramHash.Sha512.Mechanism];
        return new Settings(
            exchanges, known.ToDictionary(static name => name, name => _properties.Number("connections.max.reauth.ms", name)),
            (int)_properties.Number("sasl.server.max.receive.size"),
            TimeSpan.FromMilliseconds(_properties.Number("connection.failed.authentication.delay.ms")),
            _properties.Text("delegation.token.secret.key") is { Length: > 0 } key ? new TokenSecret(key) : null,
            hasDynamicUsers);
    }

    private Func<ISaslExchange>? ExchangesOf(string mechanism)
    {
        if (FindMissingHandler(mechanism) is not null) return null;
        if (ScramHash.Of(mechanism) is { } hash)
        {
            return () => new ScramExchange(hash, (name, isTokenId) => Find(hash, name, isTokenId), NodeSecurity.NewNonce());
        }

        return (mechanism, _properties.JaasModule(mechanism)) switch
        {
            (SaslMechanisms.OAuth, _) when _issuer.Current is { } issuer => issuer.Begin,
            (SaslMechanisms.Kerberos, { } module) => new KerberosService(_properties, module).Begin,
            (SaslMechanisms.Plain, { } module) when new PlainUsers(module.Options) is { Count: > 0 } users =>
                () => new PlainExchange(users),
            _ => null,
        };
    }

    // Only the handler knows who may log in. Without it, the login module of OAUTHBEARER would accept unsigned tokens.
    private string? FindMissingHandler(string mechanism) =>
        SecurityPluginClasses.Find(new Dictionary<string, string> { [Handler] = _properties.Text(Handler, mechanism) ?? "" });

    private string WhatIsMissing(string mechanism) => FindMissingHandler(mechanism) ?? mechanism switch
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

    /// <summary>A token's password is derived from its id, so it is not stored.</summary>
    private ScramCredential? FindToken(ScramHash hash, MetadataImage image, string tokenId)
    {
        if (_settings.Current.Tokens is not { } secret || !image.DelegationTokens.TryGetValue(tokenId, out DelegationTokenRecord? token)
            || token.ExpirationTimestamp < _time.GetUtcNow().ToUnixTimeMilliseconds())
        {
            return null;
        }

        string owner = token.Owner[(token.Owner.IndexOf(':', StringComparison.Ordinal) + 1)..];
        return ScramCredential.Of(
            hash, secret.PasswordOf(tokenId), RandomNumberGenerator.GetBytes(SaltBytes), TokenIterations,
            new SaslIdentity(owner, IsByToken: true, token.ExpirationTimestamp));
    }

    private sealed record Settings(
        Dictionary<string, Func<ISaslExchange>> Exchanges, Dictionary<string, long> LifetimesMs, int MessageBytesMax, TimeSpan FailureDelay,
        TokenSecret? Tokens, bool HasDynamicUsers);
}
