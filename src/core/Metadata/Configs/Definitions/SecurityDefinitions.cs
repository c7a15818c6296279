using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>SASL, delegation tokens and authorization.</summary>
public static class SecurityDefinitions
{
    public static readonly ConfigDefinition<string?> AuthorizerClassName =
        new("authorizer.class.name", "", Low, ReadOnly, NonNull) { MustMatch = true };
    public static readonly ConfigDefinition<int> ConnectionFailedAuthenticationDelayMs =
        new("connection.failed.authentication.delay.ms", "100", Low, ReadOnly, AtLeast(0));
    public static readonly ConfigDefinition<long> DelegationTokenExpiryCheckIntervalMs =
        new("delegation.token.expiry.check.interval.ms", "3600000", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<long> DelegationTokenExpiryTimeMs =
        new("delegation.token.expiry.time.ms", "86400000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<long> DelegationTokenMaxLifetimeMs =
        new("delegation.token.max.lifetime.ms", "604800000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<string?> DelegationTokenSecretKey =
        new("delegation.token.secret.key", null, Medium, ReadOnly, null) { Type = ConfigType.Password };
    public static readonly ConfigDefinition<string?> SaslMechanismControllerProtocol =
        new("sasl.mechanism.controller.protocol", "GSSAPI", High, ReadOnly, null);
    public static readonly ConfigDefinition<string?> SaslMechanismInterBrokerProtocol =
        new("sasl.mechanism.inter.broker.protocol", "GSSAPI", Medium, PerBroker, null);
    public static readonly ConfigDefinition<string?> SecurityInterBrokerProtocol =
        new("security.inter.broker.protocol", "PLAINTEXT", Medium, ReadOnly, OneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"));

    internal static readonly ConfigDefinition[] All =
    [
        AuthorizerClassName, ConnectionFailedAuthenticationDelayMs, DelegationTokenExpiryCheckIntervalMs, DelegationTokenExpiryTimeMs,
        DelegationTokenMaxLifetimeMs, DelegationTokenSecretKey, SaslMechanismControllerProtocol, SaslMechanismInterBrokerProtocol,
        SecurityInterBrokerProtocol,
        new("connections.max.reauth.ms", ConfigType.Long, "0", Medium, ReadOnly, null),
        new("principal.builder.class", ConfigType.Class, "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
            Medium, PerBroker, null),
        new("sasl.client.callback.handler.class", ConfigType.Class, null, Medium, ReadOnly, null),
        new("sasl.enabled.mechanisms", ConfigType.List, "GSSAPI", Medium, PerBroker, AnyList) { MustMatch = true },
        new("sasl.jaas.config", ConfigType.Password, null, Medium, PerBroker, null),
        new("sasl.kerberos.kinit.cmd", ConfigType.String, "/usr/bin/kinit", Medium, PerBroker, null),
        new("sasl.kerberos.min.time.before.relogin", ConfigType.Long, "60000", Medium, PerBroker, null),
        new("sasl.kerberos.principal.to.local.rules", ConfigType.List, "DEFAULT", Medium, PerBroker, AnyList) { MustMatch = true },
        new("sasl.kerberos.service.name", ConfigType.String, null, Medium, PerBroker, null),
        new("sasl.kerberos.ticket.renew.jitter", ConfigType.Double, "0.05", Medium, PerBroker, null),
        new("sasl.kerberos.ticket.renew.window.factor", ConfigType.Double, "0.8", Medium, PerBroker, null),
        new("sasl.login.callback.handler.class", ConfigType.Class, null, Medium, ReadOnly, null),
        new("sasl.login.class", ConfigType.Class, null, Medium, ReadOnly, null),
        new("sasl.login.connect.timeout.ms", ConfigType.Int, null, Low, ReadOnly, null),
        new("sasl.login.read.timeout.ms", ConfigType.Int, null, Low, ReadOnly, null),
        new("sasl.login.refresh.buffer.seconds", ConfigType.Short, "300", Medium, PerBroker, null),
        new("sasl.login.refresh.min.period.seconds", ConfigType.Short, "60", Medium, PerBroker, null),
        new("sasl.login.refresh.window.factor", ConfigType.Double, "0.8", Medium, PerBroker, null),
        new("sasl.login.refresh.window.jitter", ConfigType.Double, "0.05", Medium, PerBroker, null),
        new("sasl.login.retry.backoff.max.ms", ConfigType.Long, "10000", Low, ReadOnly, null),
        new("sasl.login.retry.backoff.ms", ConfigType.Long, "100", Low, ReadOnly, null),
        new("sasl.oauthbearer.allow.unverified.audience", ConfigType.Boolean, "false", Medium, ReadOnly, null),
        new("sasl.oauthbearer.allow.unverified.issuer", ConfigType.Boolean, "false", Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.algorithm", ConfigType.String, "RS256", Medium, ReadOnly, OneOfAnyCase("ES256", "RS256")),
        new("sasl.oauthbearer.assertion.claim.aud", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.claim.exp.seconds", ConfigType.Int, "300", Low, ReadOnly, Between(0, 86_400)),
        new("sasl.oauthbearer.assertion.claim.iss", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.claim.jti.include", ConfigType.Boolean, "false", Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.claim.nbf.seconds", ConfigType.Int, "60", Low, ReadOnly, Between(0, 3600)),
        new("sasl.oauthbearer.assertion.claim.sub", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.file", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.private.key.file", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.private.key.passphrase", ConfigType.Password, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.assertion.template.file", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.client.credentials.client.id", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.client.credentials.client.secret", ConfigType.Password, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.clock.skew.seconds", ConfigType.Int, "30", Low, ReadOnly, null),
        new("sasl.oauthbearer.expected.audience", ConfigType.List, "", High, ReadOnly, AnyList) { MustMatch = true },
        new("sasl.oauthbearer.expected.issuer", ConfigType.String, null, High, ReadOnly, null) { MustMatch = true },
        new("sasl.oauthbearer.jwks.endpoint.refresh.ms", ConfigType.Long, "3600000", Low, ReadOnly, null),
        new("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", ConfigType.Long, "10000", Low, ReadOnly, null),
        new("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", ConfigType.Long, "100", Low, ReadOnly, null),
        new("sasl.oauthbearer.jwks.endpoint.url", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.jwt.retriever.class", ConfigType.Class, "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever",
            Medium, ReadOnly, null),
        new("sasl.oauthbearer.jwt.validator.class", ConfigType.Class, "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator",
            Medium, ReadOnly, null),
        new("sasl.oauthbearer.scope", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.oauthbearer.scope.claim.name", ConfigType.String, "scope", Low, ReadOnly, null),
        new("sasl.oauthbearer.sub.claim.name", ConfigType.String, "sub", Low, ReadOnly, null),
        new("sasl.oauthbearer.token.endpoint.url", ConfigType.String, null, Medium, ReadOnly, null),
        new("sasl.server.callback.handler.class", ConfigType.Class, null, Medium, ReadOnly, null),
        new("sasl.server.max.receive.size", ConfigType.Int, "524288", Medium, ReadOnly, null),
        new("security.providers", ConfigType.String, null, Low, ReadOnly, null),
    ];
}
