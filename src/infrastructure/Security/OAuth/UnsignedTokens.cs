using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>
/// Anyone can make an unsigned token for any user. A listener that other machines can reach therefore accepts such tokens only if its
/// configuration asks for them, as Kafka's examples do. Apache Kafka also accepts them when the issuer was merely forgotten.
/// </summary>
public static class UnsignedTokens
{
    private const string OptionPrefix = "unsecured";

    /// <summary>
    /// For a listener that has OAUTHBEARER with neither an issuer nor an opt-in: why it refuses every token, and both solutions, to follow
    /// "because". Null for any other listener.
    /// </summary>
    /// <param name="isLoopback">Whether the listener is bound only to loopback.</param>
    /// <exception cref="BrokerConfigException">The JAAS configuration cannot be read.</exception>
    public static string? FindRefusal(ListenerProperties properties, bool isLoopback) =>
        isLoopback || !properties.Items("sasl.enabled.mechanisms").Contains(SaslMechanisms.OAuth)
        || TokenIssuer.RequiresSignatures(properties) || TokenIssuer.HasUnsecuredValidator(properties)
        || properties.JaasModule(SaslMechanisms.OAuth) is not { } module || module.OptionsUnder(OptionPrefix).Any() ? null
            : "it has no issuer, and anyone could claim to be any user with an unsigned token. To validate tokens, set "
            + $"{TokenIssuer.KeysProperty}, {TokenIssuer.IssuerProperty} and {TokenIssuer.AudienceProperty}. To accept unsigned tokens "
            + $"in a test, add unsecuredLoginStringClaim_sub=\"admin\" to {properties.JaasProperty(SaslMechanisms.OAuth)}.";
}
