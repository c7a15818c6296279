using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

public sealed class OAuthTests : IDisposable
{
    private const string Package = "org.apache.kafka.common.security.oauthbearer.";
    private const string Module = Package + "OAuthBearerLoginModule required";
    private const string OtherAudience = "the token is for another audience: expected \"kafka\", but aud is \"mail\"";

    private static readonly (string, string) AnyIssuer = ("sasl.oauthbearer.allow.unverified.issuer", "true");

    private readonly LineLog _log = new();
    private readonly TestIssuer _issuer = new();
    private readonly string _file = Path.GetTempFileName();

    private (string, string)[] OfIssuer =>
    [
        ("sasl.server.callback.handler.class", Package + "OAuthBearerValidatorCallbackHandler"),
        ("sasl.login.callback.handler.class", Package + "OAuthBearerLoginCallbackHandler"),
        ("sasl.oauthbearer.jwks.endpoint.url", _issuer.Address), ("sasl.oauthbearer.token.endpoint.url", _issuer.Address),
        AnyIssuer,
    ];

    public void Dispose()
    {
        _log.Dispose();
        _issuer.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task Only_tokens_that_the_issuer_signed_for_this_listener_authenticate()
    {
        // The first client comes before the keys do.
        _issuer.Outage = 3;
        await using TestBroker broker = await StartAsync();
        Assert.Equal("ann", await WhoAsync(_issuer.Token("ann")));
        Assert.Null(await WhoAsync(_issuer.Token("ann", audience: "mail")));
        Assert.Null(await WhoAsync(_issuer.Token("ann", scope: " ")));
        foreach (string algorithm in (string[])["none", "HS256", "RS256", "ES384", "es256", ""])
        {
            Assert.Null(await WhoAsync(_issuer.Token("ann", algorithm: algorithm)));
        }

        string old = _issuer.Token("ann");
        _issuer.ChangeKey();
        await UntilAsync(async () => await WhoAsync(_issuer.Token("bob")) == "bob");
        Assert.Null(await WhoAsync(old));

        Task<string?> WhoAsync(string token) => broker.PrincipalOfAsync(new OAuthClient(token, []));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_token_does_not_wait_for_the_issuer_of_another_listener(bool otherHasIssuer)
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        const string Other = "listener.name.other.oauthbearer.sasl.";
        await using TestBroker broker = await SecuredBroker.StartAsync(
        [
            .. OfIssuer, Browser.Endpoint, ("metrics.login.required", "true"), ("sasl.enabled.mechanisms", "OAUTHBEARER"),
            ("listeners", "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,OTHER://127.0.0.1:0,CONTROLLER://127.0.0.1:0"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,OTHER:SASL_PLAINTEXT"),
            ("sasl.oauthbearer.expected.audience", "kafka"), ("listener.name.clients.sasl.oauthbearer.expected.issuer", _issuer.Address),
            ($"{Other}oauthbearer.jwks.endpoint.url", $"http://{silent.LocalEndpoint}/"), ($"{Other}login.read.timeout.ms", "3600000"),
            otherHasIssuer ? ($"{Other}oauthbearer.expected.issuer", "other") : ($"{Other}oauthbearer.allow.unverified.issuer", "true"),
        ]);
        using HttpClient http = new() { DefaultRequestHeaders = { Authorization = new("Bearer", _issuer.Token("root")) } };

        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync($"http://{broker.Server.HttpEndpoint}/metrics")).StatusCode);
        if (!otherHasIssuer) return;
        using TestClient client = await broker.ConnectAsync("OTHER");
        SaslAuthenticateResponse refusal = await client.AuthenticateAsync(new OAuthClient(_issuer.Token("root"), []));
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, refusal.ErrorCode);
    }

    [Theory]
    [InlineData("clients", "other", true)]
    [InlineData("other", "clients", true)]
    [InlineData("clients", "other", false)]
    public async Task Over_http_the_listener_of_the_console_reads_a_token_first(string ofConsole, string second, bool isNamed)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
        [
            .. OfIssuer, Browser.Endpoint, ("metrics.login.required", "true"), ("sasl.enabled.mechanisms", "OAUTHBEARER"),
            ("listeners", "PLAINTEXT://127.0.0.1:0,OTHER://127.0.0.1:0,CLIENTS://127.0.0.1:0,CONTROLLER://127.0.0.1:0"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,OTHER:SASL_PLAINTEXT"),
            ("sasl.oauthbearer.expected.audience", "kafka"), ("sasl.oauthbearer.expected.issuer", _issuer.Address),
            ($"listener.name.{ofConsole}.oauthbearer.sasl.oauthbearer.groups.claim.name", "scp"),
            ($"listener.name.{second}.oauthbearer.sasl.oauthbearer.expected.audience", "kafka,mail"),
            ("super.users", "User:ANONYMOUS;User:root;Group:shop"),
            .. isNamed ? [("console.listener.name", ofConsole.ToUpperInvariant())] : Array.Empty<(string, string)>(),
        ]);

        Assert.Equal(HttpStatusCode.OK, await AskAsync(_issuer.Token("ann", scope: "shop")));
        Assert.Equal(HttpStatusCode.OK, await AskAsync(_issuer.Token("root", audience: "mail")));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(_issuer.Token("ann", audience: "mail", scope: "shop")));

        async Task<HttpStatusCode> AskAsync(string token)
        {
            using HttpClient http = new() { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
            return (await http.GetAsync($"http://{broker.Server.HttpEndpoint}/metrics")).StatusCode;
        }
    }

    [Theory]
    [InlineData("jwks.endpoint.url", null, null, "ann")]
    [InlineData("expected.issuer", null, null, null)]
    [InlineData("sub.claim.name", null, null, null)] // Only the audience is named.
    [InlineData("jwks.endpoint.url", "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler", "admin", null)]
    public async Task A_listener_that_names_an_issuer_takes_unsigned_tokens_only_by_the_class_for_them(
        string property, string? handler, string? ofUnsigned, string? ofSigned)
    {
        (string, string)[] named = handler is null ? [] : [("sasl.server.callback.handler.class", Package + handler)];
        await using TestBroker broker = await SecuredBroker.StartAsync(
        [
            ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("oauthbearer.sasl.jaas.config", $"{Module} unsecuredLoginStringClaim_sub=node;"),
            ($"sasl.oauthbearer.{property}", _issuer.Address), ("sasl.oauthbearer.expected.audience", "kafka"), AnyIssuer, .. named,
        ]);
        ISaslClient unsigned = await SecuredBroker.User(
            "OAUTHBEARER", [("sasl.jaas.config", $"{Module} unsecuredLoginStringClaim_sub=admin;")])();

        Assert.Equal(ofUnsigned, await broker.PrincipalOfAsync(unsigned));
        Assert.Equal(ofSigned, await broker.PrincipalOfAsync(new OAuthClient(_issuer.Token("ann"), [])));
    }

    [Theory]
    [InlineData(3_600, 200)]
    [InlineData(-2, 401)]
    public async Task Over_HTTP_a_token_gets_no_grace_after_its_expiry(int seconds, int status)
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            [.. OfIssuer, ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("sasl.oauthbearer.expected.audience", "kafka"), Browser.Endpoint]);
        using Browser script = new(broker);
        script.Http.DefaultRequestHeaders.Authorization = new("Bearer", _issuer.Token("root", seconds: seconds));

        Assert.Equal(status, await script.StatusAsync("topics"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(" ")]
    public async Task Without_an_expected_issuer_no_token_is_accepted(string? issuer)
    {
        (string, string)[] properties =
        [
            .. OfIssuer, ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("sasl.oauthbearer.expected.audience", "kafka"),
            (AnyIssuer.Item1, "false"), .. issuer is null ? [] : ((string, string)[])[("sasl.oauthbearer.expected.issuer", issuer)],
        ];
        await using TestBroker refused = TestBroker.Prepare(SecuredBroker.Properties(properties));
        BrokerConfigException refusal = await Assert.ThrowsAsync<BrokerConfigException>(refused.RunAsync);
        Assert.Matches("expected.issuer.*allow.unverified.issuer=true", refusal.Message);

        // Without the class, Apache Kafka starts too.
        await using TestBroker broker = await SecuredBroker.StartAsync(properties[1..]);
        Assert.Null(await broker.PrincipalOfAsync(new OAuthClient(_issuer.Token("ann"), [])));
    }

    [Fact]
    public async Task A_refusal_is_logged_with_its_cause_although_the_client_closes_first()
    {
        await using TestBroker broker = await StartAsync();
        using (TestClient client = await broker.ConnectAsync("CLIENTS"))
        {
            await client.CallAsync(new SaslHandshakeRequest { Mechanism = "OAUTHBEARER" }, 1);
            await client.CallAsync(
                new SaslAuthenticateRequest { AuthBytes = new OAuthClient(_issuer.Token("ann", audience: "mail"), []).First() }, 2);
        }

        Assert.Contains(OtherAudience, await _log.FindAsync("Failed authentication with"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_over_http_is_logged_with_its_cause_and_offers_bearer()
    {
        string registry = $"http://127.0.0.1:{Ports.Next()}", token = _issuer.Token("ann", audience: "mail");
        await using TestBroker broker = await StartAsync(("schema.registry.listeners", registry));
        using HttpClient http = new() { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        using HttpResponseMessage response = await http.GetAsync($"{registry}/subjects");

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Contains(OtherAudience, await _log.FindAsync("Failed authentication with"), StringComparison.Ordinal);
        Assert.Equal(["Basic", "Bearer"], response.Headers.WwwAuthenticate.Select(static offer => offer.Scheme));
        Assert.DoesNotContain(_log.Lines, line => line.Contains(token, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_client_requests_one_token_for_all_its_connections()
    {
        _issuer.Outage = 1;
        var user = User("clientId=ann clientSecret=secret scope='a b'");
        ISaslClient[] logIns = await Task.WhenAll(user(), user(), user());
        await using TestBroker broker = await StartAsync();
        foreach (ISaslClient logIn in logIns) Assert.Equal("ann", await broker.PrincipalOfAsync(logIn));
        Assert.Equal("a b", Assert.Single(_issuer.Granted)["scope"]);
    }

    [Fact]
    public async Task An_issuer_behind_tls_is_verified_with_the_trust_store_of_the_login_module()
    {
        using TestCertificates certificates = new();
        string address = _issuer.Secure(certificates.Issue("CN=issuer")), trust = $"ssl.truststore.location='{certificates.Authority}'";
        (string, string) tokens = ("sasl.oauthbearer.token.endpoint.url", address), keys = ("sasl.oauthbearer.jwks.endpoint.url", address);
        IOException refusal = await Assert.ThrowsAsync<IOException>(User("clientId=ann clientSecret=secret", tokens));
        Assert.Contains("leads to no certificate of the truststore", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_issuer.Granted);

        var user = User($"clientId=ann clientSecret=secret {trust}", tokens);
        await using TestBroker trusting = await StartAsync(keys, ("oauthbearer.sasl.jaas.config", $"{Module} {trust};"));
        Assert.Equal("ann", await trusting.PrincipalOfAsync(await user()));
        await using TestBroker wary = await StartAsync(keys);
        Assert.Null(await wary.PrincipalOfAsync(await user()));
    }

    [Fact]
    public async Task An_error_from_the_issuer_is_reported_without_the_secret()
    {
        IOException refusal = await Assert.ThrowsAsync<IOException>(User("clientId=ann clientSecret=guess"));
        Assert.Contains("401", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith(": invalid_client: Not known", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("guess", refusal.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("JwtBearerJwtRetriever", "urn:ietf:params:oauth:grant-type:jwt-bearer")]
    [InlineData("ClientCredentialsJwtRetriever", "client_credentials")]
    public async Task A_client_with_a_key_signs_an_assertion(string retriever, string grant)
    {
        await File.WriteAllTextAsync(_file, _issuer.ClientKey.ExportPkcs8PrivateKeyPem());
        ISaslClient logIn = await User(
            "", ("sasl.oauthbearer.jwt.retriever.class", Package + retriever), ("sasl.oauthbearer.assertion.private.key.file", _file),
            ("sasl.oauthbearer.assertion.algorithm", "ES256"), ("sasl.oauthbearer.assertion.claim.sub", "ann"))();
        Assert.Equal(["ann"], OAuthExchange.TokenOf(logIn.First())!.Texts("sub"));
        Assert.Equal(grant, Assert.Single(_issuer.Granted)["grant_type"]);
    }

    [Fact]
    public async Task A_token_may_come_from_a_file()
    {
        await File.WriteAllTextAsync(_file, _issuer.Token("ann") + "\n");
        ISaslClient logIn = await User("", ("sasl.oauthbearer.token.endpoint.url", "file:" + _file))();
        Assert.Equal(["ann"], OAuthExchange.TokenOf(logIn.First())!.Texts("sub"));
    }

    [Fact]
    public Task Unsigned_tokens_are_not_accepted_without_a_login_module_that_enables_them() =>
        Assert.ThrowsAsync<BrokerConfigException>(() => SecuredBroker.StartAsync(("sasl.enabled.mechanisms", "OAUTHBEARER")));

    [Fact]
    public Task Nodes_authenticate_with_unsigned_tokens() =>
        SecuredNodes.ReplicateAsync("OAUTHBEARER", $"{Module} unsecuredLoginStringClaim_sub=node unsecuredLoginListClaim_scope='|a|b' "
            + "unsecuredValidatorRequiredScope=b;");

    [Fact]
    public Task Nodes_authenticate_with_tokens_of_the_issuer() => SecuredNodes.ReplicateAsync(
        "OAUTHBEARER", $"{Module} clientId=node clientSecret=secret;", [.. OfIssuer, ("sasl.oauthbearer.expected.audience", "kafka")]);

    private Task<TestBroker> StartAsync(params (string, string)[] more) => TestBroker.StartAsync(SecuredBroker.Properties(
    [
        .. OfIssuer, ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("sasl.oauthbearer.scope.claim.name", "scp"),
        ("listener.name.clients.oauthbearer.sasl.oauthbearer.expected.audience", "kafka"), .. more,
    ]), _log);

    private Func<Task<ISaslClient>> User(string options, params (string, string)[] properties) =>
        SecuredBroker.User("OAUTHBEARER", [.. OfIssuer, ("sasl.jaas.config", $"{Module} {options};"), .. properties]);
}
