namespace KafkaCompatBroker.Metadata.Configs.Texts;

/// <summary>Documentation of the authentication, authorization and TLS properties.</summary>
internal static class SecurityTexts
{
    public const string All = """
        authorizer.class.name: Class that authorizes requests; org.apache.kafka.metadata.authorizer.StandardAuthorizer enforces the
          ACLs. Without an authorizer, every client has full access.
        connection.failed.authentication.delay.ms: Delay before a connection is closed after failed authentication, in milliseconds.
          It slows down password guessing.
        connections.max.reauth.ms: A client must re-authenticate after this many milliseconds, or its connection is closed. With 0,
          an authentication lasts as long as the connection.
        delegation.token.expiry.check.interval.ms: How often expired delegation tokens are removed, in milliseconds.
        delegation.token.expiry.time.ms: How long a delegation token is valid unless it is renewed, in milliseconds.
        delegation.token.max.lifetime.ms: Maximum lifetime of a delegation token, including all renewals, in milliseconds.
        delegation.token.secret.key: Secret used to generate delegation tokens, which must be the same on every node. If it is not
          set, delegation tokens are disabled.
        listener.security.protocol.map: Security protocol of each listener, as a comma-separated list of NAME:PROTOCOL.
        principal.builder.class: Class that determines the principal of a connection.
        sasl.client.callback.handler.class: Class that supplies the credentials with which this node authenticates to other nodes.
        sasl.enabled.mechanisms: SASL mechanisms that a listener offers, separated by commas, such as SCRAM-SHA-512.
        sasl.jaas.config: JAAS login module with its options, users and passwords; usually set for one listener and mechanism with
          the prefix listener.name.NAME.MECHANISM.
        sasl.kerberos.kinit.cmd: Path to the kinit executable.
        sasl.kerberos.min.time.before.relogin: Minimum time between two Kerberos logins, in milliseconds.
        sasl.kerberos.principal.to.local.rules: Rules that map Kerberos principals to short usernames.
        sasl.kerberos.service.name: Service name in the broker's Kerberos principal.
        sasl.kerberos.ticket.renew.jitter: Fraction of random jitter in the ticket renewal time.
        sasl.kerberos.ticket.renew.window.factor: Fraction of a ticket's lifetime after which it is renewed.
        sasl.login.callback.handler.class: Class that handles the callbacks of the login module.
        sasl.login.class: Class that performs the login.
        sasl.login.connect.timeout.ms: Timeout for connecting to the token provider, in milliseconds.
        sasl.login.read.timeout.ms: Timeout for the token provider's response, in milliseconds.
        sasl.login.refresh.buffer.seconds: A token is renewed at least this many seconds before it expires.
        sasl.login.refresh.min.period.seconds: A token is not renewed before it is this many seconds old.
        sasl.login.refresh.window.factor: Fraction of a token's lifetime after which it is renewed, 0.5 to 1.
        sasl.login.refresh.window.jitter: Random jitter in a token's renewal time, as a fraction of its lifetime.
        sasl.login.retry.backoff.max.ms: Maximum backoff after a failed login at the token provider, in milliseconds.
        sasl.login.retry.backoff.ms: Initial backoff after a failed login at the token provider, in milliseconds.
        sasl.mechanism.controller.protocol: SASL mechanism with which nodes authenticate to controllers.
        sasl.mechanism.inter.broker.protocol: SASL mechanism with which brokers authenticate to each other. It must be one of
          sasl.enabled.mechanisms.
        sasl.oauthbearer.allow.unverified.audience: Whether tokens are accepted without checking their audience.
        sasl.oauthbearer.allow.unverified.issuer: Whether tokens are accepted without checking their issuer.
        sasl.oauthbearer.assertion.algorithm: Algorithm used to sign the assertion that is sent to the token provider.
        sasl.oauthbearer.assertion.claim.aud: Audience (aud) of the signed assertion that is exchanged for an OAuth token; usually
          the address of the issuer.
        sasl.oauthbearer.assertion.claim.exp.seconds: How long the assertion is valid, in seconds.
        sasl.oauthbearer.assertion.claim.iss: Issuer (iss) of the signed assertion that is exchanged for an OAuth token; usually the
          client ID.
        sasl.oauthbearer.assertion.claim.jti.include: Whether each assertion includes a unique ID (jti).
        sasl.oauthbearer.assertion.claim.nbf.seconds: How far the assertion's not-before time (nbf) is backdated to allow for clock
          skew, in seconds.
        sasl.oauthbearer.assertion.claim.sub: Subject (sub) of the signed assertion that is exchanged for an OAuth token: the user
          to authenticate as.
        sasl.oauthbearer.assertion.file: File that contains a signed assertion (JWT), which another process must keep up to date.
          The assertion is exchanged for an OAuth token.
        sasl.oauthbearer.assertion.private.key.file: File that contains the private key used to sign the assertion.
        sasl.oauthbearer.assertion.private.key.passphrase: Password of the key in sasl.oauthbearer.assertion.private.key.file.
        sasl.oauthbearer.assertion.template.file: JSON file with additional header fields and claims for the assertion.
        sasl.oauthbearer.client.credentials.client.id: Client ID with which this node requests OAuth tokens.
        sasl.oauthbearer.client.credentials.client.secret: Client secret with which this node requests OAuth tokens.
        sasl.oauthbearer.clock.skew.seconds: Clock skew that is tolerated when a token's timestamps are validated, in seconds.
        sasl.oauthbearer.expected.audience: Accepted audiences (aud); a token for any other is rejected.
        sasl.oauthbearer.expected.issuer: Required issuer (iss); a token from any other is rejected.
        sasl.oauthbearer.jwks.endpoint.refresh.ms: How often the provider's signing keys are refreshed, in milliseconds.
        sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms: Maximum backoff after a failed attempt to fetch the signing keys, in
          milliseconds.
        sasl.oauthbearer.jwks.endpoint.retry.backoff.ms: Initial backoff after a failed attempt to fetch the signing keys, in
          milliseconds.
        sasl.oauthbearer.jwks.endpoint.url: URL of the provider's JSON Web Key Set, with which tokens are verified.
        sasl.oauthbearer.jwt.retriever.class: Name of the Kafka class that selects how OAuth tokens are obtained: with client
          credentials, with an assertion or from a file.
        sasl.oauthbearer.jwt.validator.class: Class that validates tokens.
        sasl.oauthbearer.scope.claim.name: Name of the token claim that contains the scope.
        sasl.oauthbearer.scope: Scope that is sent to the issuer when an OAuth token is requested. If it is not set, the issuer
          chooses the scope.
        sasl.oauthbearer.sub.claim.name: Name of the token claim that identifies the user.
        sasl.oauthbearer.token.endpoint.url: URL from which this node requests OAuth tokens to authenticate to other nodes. With a
          file: URL, the token is read from that file.
        sasl.server.callback.handler.class: Class that verifies the credentials of clients.
        sasl.server.max.receive.size: Maximum request size in bytes before authentication is complete.
        security.inter.broker.protocol: Security protocol between brokers: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. Set either
          this or inter.broker.listener.name, not both.
        security.providers: Classes that provide additional security algorithms.
        ssl.allow.dn.changes: Whether this node's certificate can be replaced at runtime by one with a different subject (DN).
        ssl.allow.san.changes: Whether this node's certificate can be replaced at runtime by one that lacks some of its subject
          alternative names (SANs).
        ssl.cipher.suites: Comma-separated list of allowed cipher suites. If it is empty, the suites that the operating system
          considers secure are allowed.
        ssl.client.auth: Whether clients need a certificate: required, requested or none.
        ssl.enabled.protocols: Comma-separated list of allowed TLS versions.
        ssl.endpoint.identification.algorithm: With https, this node verifies the host name in another node's certificate. An empty
          value disables that check, so anyone with a trusted certificate can impersonate the other node.
        ssl.engine.factory.class: Class that sets up TLS connections.
        ssl.key.password: Password of the private key in the keystore or in ssl.keystore.key. Not needed for a key that is not
          encrypted.
        ssl.keymanager.algorithm: Algorithm that selects a key from the keystore.
        ssl.keystore.certificate.chain: Certificate chain of this node, as PEM text.
        ssl.keystore.key: Private key of this node, as PEM text.
        ssl.keystore.location: Path to the keystore with this node's private key and certificate. The file is reloaded when it
          changes.
        ssl.keystore.password: Password for the keystore in ssl.keystore.location.
        ssl.keystore.type: Format of ssl.keystore.location: JKS, JCEKS, PKCS12 or PEM.
        ssl.principal.mapping.rules: Rules that map the subject (DN) of a certificate to a username. DEFAULT uses the whole subject.
        ssl.protocol: Preferred TLS version.
        ssl.provider: Name of the security provider for TLS.
        ssl.secure.random.implementation: Source of random numbers for TLS.
        ssl.trustmanager.algorithm: Algorithm that validates certificates.
        ssl.truststore.certificates: Trusted certificates, as PEM text.
        ssl.truststore.location: Path to the file of trusted certificates. If it is not set, the operating system's CA certificates
          are trusted.
        ssl.truststore.password: Password for the truststore in ssl.truststore.location.
        ssl.truststore.type: Format of ssl.truststore.location: JKS, JCEKS, PKCS12 or PEM.
        """;
}
