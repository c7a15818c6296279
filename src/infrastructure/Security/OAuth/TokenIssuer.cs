using System.Collections.Concurrent;
using System.Globalization;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>
/// Decides which OAUTHBEARER tokens a listener accepts (KIP-768): those signed by a key of the issuer or, if the listener names no
/// issuer, <see cref="UnsignedTokens"/>, which are for testing only.
/// </summary>
internal sealed class TokenIssuer(JwtRules rules, IssuerKeys? keys, TimeProvider time, Action<string> warn)
{
    private const string Mechanism = SaslMechanisms.OAuth;
    public const string KeysProperty = "sasl.oauthbearer.jwks.endpoint.url";
    public const string IssuerProperty = "sasl.oauthbearer.expected.issuer";
    public const string AudienceProperty = "sasl.oauthbearer.expected.audience";
    private const string AnyIssuer = "sasl.oauthbearer.allow.unverified.issuer";
    private const string AnyAudience = "sasl.oauthbearer.allow.unverified.audience";
    private const string HandlerProperty = "sasl.server.callback.handler.class";
    private const string Package = "org.apache.kafka.common.security.oauthbearer";
    private const string Validator = "OAuthBearerValidatorCallbackHandler";
    private const string UnsecuredValidator = "OAuthBearerUnsecuredValidatorCallbackHandler";

    private const int WarnedMax = 10_000;

    // Services without groups may connect all the time.
    private readonly ConcurrentDictionary<int, bool> _warned = new();

    /// <summary>Completes when the keys have been fetched, or the failure has been logged.</summary>
    public Task Opened => keys?.Fetching ?? Task.CompletedTask;

    public bool AcceptsUnsignedTokens => !rules.IsForSigned;

    public static bool HasUnsecuredValidator(ListenerProperties properties) => HandlerOf(properties) == UnsecuredValidator;

    /// <summary>Kafka looks only at the class, so there a listener that names its issuer and lacks the class lets anybody in.</summary>
    public static bool RequiresSignatures(ListenerProperties properties) => HandlerOf(properties) switch
    {
        Validator => true,
        UnsecuredValidator => false,
        _ => IsSet(properties, KeysProperty) || IsSet(properties, IssuerProperty) || IsSet(properties, AudienceProperty),
    };

    /// <summary>Null when neither a validator nor a login module is configured: unsigned tokens are never accepted implicitly.</summary>
    /// <param name="isLoopback">Whether the listener is bound only to loopback.</param>
    /// <exception cref="BrokerConfigException">A property is missing or cannot be read.</exception>
    public static TokenIssuer? From(ListenerProperties properties, bool isLoopback, TimeProvider time, Action<string> failed)
    {
        JaasModule? module = properties.JaasModule(Mechanism);
        GroupsClaim? groups = GroupsClaim.From(properties);
        if (UnsignedTokens.FindRefusal(properties, isLoopback) is { } refusal) return RefuseAll(refusal);
        if (!RequiresSignatures(properties))
        {
            return module is null ? null : new TokenIssuer(UnsecuredRules(module) with { Groups = groups }, null, time, failed);
        }

        if (HandlerOf(properties) != Validator && !IsSet(properties, KeysProperty))
        {
            string named = IsSet(properties, IssuerProperty) ? IssuerProperty : AudienceProperty;
            return RefuseAll($"it has {named} but no keys: set {KeysProperty}.");
        }

        // The keys of a provider may also sign the tokens of its other tenants.
        string? issuer = IsSet(properties, IssuerProperty) ? properties.Text(IssuerProperty, Mechanism) : null;
        if (issuer is null && !properties.IsOn(AnyIssuer, Mechanism))
        {
            const string Problem = $"cannot check who issued a token: set {IssuerProperty}, or {AnyIssuer}=true.";
            return HandlerOf(properties) == Validator
                ? throw new BrokerConfigException($"Listener {properties.Listener} {Problem}") : RefuseAll($"it {Problem}");
        }

        JwtRules rules = new(
            issuer, properties.Items(AudienceProperty, Mechanism),
            properties.Number("sasl.oauthbearer.clock.skew.seconds", Mechanism) * 1000,
            properties.Text("sasl.oauthbearer.sub.claim.name", Mechanism) ?? "sub")
        {
            TakesAnyAudience = properties.IsOn(AnyAudience, Mechanism),
            ScopeClaim = properties.Text("sasl.oauthbearer.scope.claim.name", Mechanism) ?? "scope",
            IsForSigned = true,
            Groups = groups,
        };
        if (properties.Own($"oauthbearer.{HandlerProperty}")?.Trim().EndsWith(Validator, StringComparison.Ordinal) != true)
        {
            failed($"Under Apache Kafka, listener {properties.Listener} would accept unsigned tokens for any user. Set listener.name."
                + $"{properties.Listener.ToLowerInvariant()}.oauthbearer.{HandlerProperty}={Package}.{Validator}.");
        }

        if (rules.SubjectClaim is "preferred_username" or "email")
        {
            failed($"Listener {properties.Listener} names users by the claim {rules.SubjectClaim}. If the issuer lets them change it, "
                + "they can impersonate any user: set sasl.oauthbearer.sub.claim.name to an id (docs/how-to/company-identity.md).");
        }

        if (rules is { Audiences.Count: 0, TakesAnyAudience: false })
        {
            failed($"Listener {properties.Listener} refuses tokens that name an audience: set {AudienceProperty}, or {AnyAudience}=true.");
        }

        try
        {
            return new TokenIssuer(rules, new IssuerKeys(properties, module, time, failed), time, failed);
        }
        catch (BrokerConfigException cause) when (HandlerOf(properties) != Validator)
        {
            // Without the class, Apache Kafka and earlier releases start with any key URL.
            return RefuseAll($"its keys cannot be fetched: {cause.Message}");
        }

        TokenIssuer RefuseAll(string reason)
        {
            failed($"Listener {properties.Listener} refuses every token, because {reason}");
            return new TokenIssuer(new JwtRules(null, [], 0, "sub") { IsForSigned = true }, null, time, failed);
        }
    }

    /// <summary>Begins an authentication.</summary>
    public ISaslExchange Begin() => new OAuthExchange(
        rules, keys is null ? FindProblemWithoutKeys : keys.FindSignatureProblem, () => time.GetUtcNow().ToUnixTimeMilliseconds())
    { LacksGroups = WarnOnce };

    /// <summary>Completes when a client's message can be validated. No key would make another issuer's token valid.</summary>
    public Task PrepareFor(ReadOnlySpan<byte> message) =>
        keys is not null && OAuthExchange.TokenOf(message, rules) is { } token && (rules.Issuer is null || IsIssuerOf(token))
            ? keys.RefreshFor(token) : Task.CompletedTask;

    /// <summary>Whether the token claims to be of the expected issuer.</summary>
    public bool IsIssuerOf(JwtToken token) => rules.Issuer is not null && token.Claims.Text("iss") == rules.Issuer;

    private static string? HandlerOf(ListenerProperties properties) => properties.ClassName(HandlerProperty, Mechanism);

    private static bool IsSet(ListenerProperties properties, string name) => !string.IsNullOrWhiteSpace(properties.Text(name, Mechanism));

    private void WarnOnce(SaslIdentity user)
    {
        if (_warned.Count >= WarnedMax) _warned.Clear();
        if (!_warned.TryAdd(HashCode.Combine(user.Name, user.GroupsProblem), true)) return;
        warn($"User:{JsonText.Printable(user.Name)} may lack the permissions of groups: the token {user.GroupsProblem}.");
    }

    private string? FindProblemWithoutKeys(JwtToken token) =>
        rules.IsForSigned ? $"cannot be verified, because this listener lacks a usable {KeysProperty}"
        : token is { Algorithm: JwtToken.Unsigned, Signature: [] } ? null : "is signed, and this listener has no keys of an issuer";

    private static JwtRules UnsecuredRules(JaasModule module)
    {
        const string Skew = "unsecuredValidatorAllowableClockSkewMs";
        if (!int.TryParse(module.Option(Skew) ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out int skewMs))
        {
            throw new BrokerConfigException($"{Skew}: expected a number of milliseconds.");
        }

        return new JwtRules(null, [], skewMs, module.Option("unsecuredValidatorPrincipalClaimName") ?? "sub")
        {
            TakesAnyAudience = true,
            ScopeClaim = module.Option("unsecuredValidatorScopeClaimName") ?? "scope",
            Scopes = (module.Option("unsecuredValidatorRequiredScope") ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries),
        };
    }
}
