namespace KafkaCompatBroker.Coordination.Configs.Texts;

/// <summary>Documentation of the authentication, authorization and TLS properties.</summary>
internal static class SecurityTexts
{
    public const string All = """
        authorizer.class.name: Class that decides who may do what; org.apache.kafka.metadata.authorizer.StandardAuthorizer obeys
          the ACLs. Without one everybody may do everything.
        connection.failed.authentication.delay.ms: How long a client whose log-in failed waits for the end of its connection, in
          milliseconds. It slows down those who guess passwords.
        connections.max.reauth.ms: After so many milliseconds a client has to log in again on its connection, or loses it. 0 lets
          a log-in last as long as the connection.
        delegation.token.expiry.check.interval.ms: How often it is looked for delegation tokens that are over, in milliseconds.
        delegation.token.expiry.time.ms: A delegation token is good for so many milliseconds, then it has to be renewed.
        delegation.token.max.lifetime.ms: After so many milliseconds a delegation token cannot be renewed any more.
        delegation.token.secret.key: Secret from which delegation tokens are made, the same on every node. Without it there are
          none.
        listener.security.protocol.map: Protocol of each listener, as NAME:PROTOCOL separated by commas.
        principal.builder.class: Class that names the user of a connection.
        sasl.client.callback.handler.class: Class that gives what this node logs in with at others.
        sasl.enabled.mechanisms: Ways of log-in that a listener offers, separated by commas, such as SCRAM-SHA-512.
        sasl.jaas.config: Log-in module with its options, users and passwords; mostly set for one listener and mechanism by the
          prefix listener.name.NAME.MECHANISM.
        sasl.kerberos.kinit.cmd: Where the command kinit is.
        sasl.kerberos.min.time.before.relogin: Least time between two log-ins at Kerberos, in milliseconds.
        sasl.kerberos.principal.to.local.rules: Rules that make short user names of Kerberos principals.
        sasl.kerberos.service.name: Name of the service in the broker's Kerberos principal.
        sasl.kerberos.ticket.renew.jitter: Share by which the time of renewal differs by chance.
        sasl.kerberos.ticket.renew.window.factor: Share of a ticket's life after which it is renewed.
        sasl.login.callback.handler.class: Class that gives what the log-in module asks for.
        sasl.login.class: Class that does the log-in.
        sasl.login.connect.timeout.ms: How long a connection to the provider of tokens may take, in milliseconds.
        sasl.login.read.timeout.ms: How long the provider of tokens may take to answer, in milliseconds.
        sasl.login.refresh.buffer.seconds: A token is renewed at least so many seconds before it ends.
        sasl.login.refresh.min.period.seconds: A token is not renewed before it is so many seconds old.
        sasl.login.refresh.window.factor: Share of a token's life after which it is renewed, 0.5 to 1.
        sasl.login.refresh.window.jitter: Share of a token's life by which the moment of its renewal differs by chance.
        sasl.login.retry.backoff.max.ms: Longest pause after a log-in at the provider that failed, in milliseconds.
        sasl.login.retry.backoff.ms: First pause after a log-in at the provider that failed, in milliseconds.
        sasl.mechanism.controller.protocol: How nodes log in at controllers.
        sasl.mechanism.inter.broker.protocol: How brokers log in at each other. It must be one of sasl.enabled.mechanisms.
        sasl.oauthbearer.allow.unverified.audience: Whether tokens are taken although nobody checks whom they are for.
        sasl.oauthbearer.allow.unverified.issuer: Whether tokens are taken although nobody checks who made them.
        sasl.oauthbearer.assertion.algorithm: Algorithm that signs the assertion for the provider of tokens.
        sasl.oauthbearer.assertion.claim.aud: Audience (aud) of the signed assertion that is exchanged for an OAuth token; usually
          the address of the issuer.
        sasl.oauthbearer.assertion.claim.exp.seconds: For how many seconds the assertion is good.
        sasl.oauthbearer.assertion.claim.iss: Issuer (iss) of the signed assertion that is exchanged for an OAuth token; usually the
          client ID.
        sasl.oauthbearer.assertion.claim.jti.include: Whether the assertion has an id of its own.
        sasl.oauthbearer.assertion.claim.nbf.seconds: By how many seconds the assertion begins in the past, for clocks that
          differ.
        sasl.oauthbearer.assertion.claim.sub: Subject (sub) of the signed assertion that is exchanged for an OAuth token: the user
          who logs in.
        sasl.oauthbearer.assertion.file: File with a signed assertion (JWT) that something else keeps fresh. It is exchanged for an
          OAuth token.
        sasl.oauthbearer.assertion.private.key.file: File with the key that signs the assertion.
        sasl.oauthbearer.assertion.private.key.passphrase: Password of the key in sasl.oauthbearer.assertion.private.key.file.
        sasl.oauthbearer.assertion.template.file: File with further contents of the assertion.
        sasl.oauthbearer.client.credentials.client.id: Name by which this node asks for tokens.
        sasl.oauthbearer.client.credentials.client.secret: Password by which this node asks for tokens.
        sasl.oauthbearer.clock.skew.seconds: By how many seconds clocks may differ when the times of a token are checked.
        sasl.oauthbearer.expected.audience: Names for which tokens may be made out; a token for others is refused.
        sasl.oauthbearer.expected.issuer: Who must have made a token; one of somebody else is refused.
        sasl.oauthbearer.jwks.endpoint.refresh.ms: How often the keys of the provider are fetched again, in milliseconds.
        sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms: Longest pause after fetching keys failed, in milliseconds.
        sasl.oauthbearer.jwks.endpoint.retry.backoff.ms: First pause after fetching keys failed, in milliseconds.
        sasl.oauthbearer.jwks.endpoint.url: Where the provider's keys are, by which tokens are checked.
        sasl.oauthbearer.jwt.retriever.class: How OAuth tokens are obtained, by the name of one of Kafka's classes: with client
          credentials, with an assertion or from a file.
        sasl.oauthbearer.jwt.validator.class: Class that checks tokens.
        sasl.oauthbearer.scope.claim.name: Claim of a token that says what it is good for.
        sasl.oauthbearer.scope: Scope that is sent to the issuer when an OAuth token is requested. Without one the issuer chooses.
        sasl.oauthbearer.sub.claim.name: Claim of a token that names the user.
        sasl.oauthbearer.token.endpoint.url: URL at which this node requests OAuth tokens to log in at other nodes. A file: URL
          names a file that holds a token.
        sasl.server.callback.handler.class: Class that checks what clients log in with.
        sasl.server.max.receive.size: Largest request in bytes before the log-in is done.
        security.inter.broker.protocol: How brokers speak with each other: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. Set it or
          inter.broker.listener.name, not both.
        security.providers: Classes that add algorithms.
        ssl.allow.dn.changes: Whether a new certificate of this node may have another subject.
        ssl.allow.san.changes: Whether a new certificate of this node may have other names.
        ssl.cipher.suites: Ciphers that are allowed, separated by commas; empty for those that the system takes for safe.
        ssl.client.auth: Whether clients need a certificate: required, requested or none.
        ssl.enabled.protocols: Versions of TLS that are allowed, separated by commas.
        ssl.endpoint.identification.algorithm: https checks that another node's certificate has its name. Empty checks nothing,
          and anybody with a certificate can pretend to be it.
        ssl.engine.factory.class: Class that makes TLS connections.
        ssl.key.password: Password of the private key in the key store or in ssl.keystore.key. Not needed for a key that is not
          encrypted.
        ssl.keymanager.algorithm: Algorithm that chooses among the keys.
        ssl.keystore.certificate.chain: Certificate of this node with those above it, as PEM text.
        ssl.keystore.key: Private key of this node, as PEM text.
        ssl.keystore.location: File with this node's private key and certificate. It is read again when it changes.
        ssl.keystore.password: Password of the file ssl.keystore.location.
        ssl.keystore.type: Format of ssl.keystore.location: JKS, JCEKS, PKCS12 or PEM.
        ssl.principal.mapping.rules: Rules that make user names of the subjects of certificates; DEFAULT takes the whole subject.
        ssl.protocol: Version of TLS that is preferred.
        ssl.provider: Name of the security provider for TLS.
        ssl.secure.random.implementation: Source of random numbers for TLS.
        ssl.trustmanager.algorithm: Algorithm that judges certificates.
        ssl.truststore.certificates: Certificates that are trusted, as PEM text.
        ssl.truststore.location: File with certificates that are trusted. Without it those of the system are.
        ssl.truststore.password: Password of the file ssl.truststore.location.
        ssl.truststore.type: Format of ssl.truststore.location: JKS, JCEKS, PKCS12 or PEM.
        """;
}
