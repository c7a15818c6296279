namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>
/// Checks properties that name a Java security plugin. The behavior of Kafka's own classes is built in. Any other class is rejected,
/// because the operator would otherwise believe that an unprotected cluster is protected.
/// </summary>
public static class SecurityPluginClasses
{
    private const string Security = "org.apache.kafka.common.security.";
    private const string OAuth = Security + "oauthbearer.";
    private const string ByJaas = "the options of sasl.jaas.config";
    private const string ByRules = "topic rules, such as policy.RULE.require (docs/reference/topic-rules.md)";
    private const string ByStores = "ssl.keystore.location and ssl.truststore.location, which are read again when they change";

    private static readonly Dictionary<string, (string Instead, string[] BuiltIn)> Classes = new(StringComparer.Ordinal)
    {
        ["alter.config.policy.class.name"] = (ByRules, []),
        ["create.topic.policy.class.name"] = (ByRules, []),
        ["client.quota.callback.class"] = ("the quotas of kafka-configs", []),
        ["authorizer.class.name"] = ("org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        [
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "kafka.security.authorizer.AclAuthorizer",
            "kafka.security.auth.SimpleAclAuthorizer",
        ]),
        ["principal.builder.class"] = ("ssl.principal.mapping.rules or sasl.kerberos.principal.to.local.rules", []),
        ["sasl.client.callback.handler.class"] = (ByJaas,
        [
            Security + "authenticator.SaslClientCallbackHandler", Security + "kerberos.KerberosClientCallbackHandler",
            OAuth + "internals.OAuthBearerSaslClientCallbackHandler",
        ]),
        ["sasl.login.callback.handler.class"] = ($"{ByJaas}, or {OAuth}OAuthBearerLoginCallbackHandler",
        [
            OAuth + "OAuthBearerLoginCallbackHandler", OAuth + "secured.OAuthBearerLoginCallbackHandler",
            OAuth + "internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler",
            Security + "authenticator.AbstractLogin$DefaultLoginCallbackHandler",
        ]),
        ["sasl.login.class"] = (ByJaas,
            [Security + "authenticator.DefaultLogin", Security + "kerberos.KerberosLogin", OAuth + "internals.OAuthBearerRefreshingLogin"]),
        ["sasl.oauthbearer.jwt.retriever.class"] = ("a file: URL in sasl.oauthbearer.token.endpoint.url",
            [OAuth + "ClientCredentialsJwtRetriever", OAuth + "FileJwtRetriever", OAuth + "JwtBearerJwtRetriever"]),
        ["sasl.oauthbearer.jwt.validator.class"] = ("sasl.oauthbearer.expected.issuer and sasl.oauthbearer.expected.audience",
            [OAuth + "BrokerJwtValidator", OAuth + "ClientJwtValidator"]),
        ["sasl.server.callback.handler.class"] = ($"users in sasl.jaas.config, SCRAM, or {OAuth}OAuthBearerValidatorCallbackHandler",
        [
            OAuth + "OAuthBearerValidatorCallbackHandler", OAuth + "secured.OAuthBearerValidatorCallbackHandler",
            OAuth + "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
            Security + "authenticator.SaslServerCallbackHandler",
            Security + "plain.internals.PlainServerCallbackHandler", Security + "scram.internals.ScramServerCallbackHandler",
        ]),
        ["security.providers"] = ("the providers of the system's OpenSSL", []),
        ["ssl.engine.factory.class"] =
            (ByStores, [Security + "ssl.DefaultSslEngineFactory", Security + "ssl.CommonNameLoggingSslEngineFactory"]),
    };

    /// <summary>Finds the first property, with or without a listener prefix, that names a class that is not built in.</summary>
    /// <returns>Null when there is none, else one line that names it and what to use instead.</returns>
    public static string? Find(IReadOnlyDictionary<string, string> configs)
    {
        foreach (string name in configs.Keys.Order(StringComparer.Ordinal))
        {
            string property = ConfigResolver.DefinitionOf(name).Synonyms is [var ofListener] ? ofListener : name;
            string value = configs[name].Trim();
            if (Classes.TryGetValue(property, out (string Instead, string[] BuiltIn) known) && value.Length > 0
                && value != ConfigDefinitions.Broker[property].Default && !known.BuiltIn.Contains(value))
            {
                return $"{name}={value}: Java classes cannot be loaded here. Remove it and use {known.Instead}.";
            }
        }

        return null;
    }
}
