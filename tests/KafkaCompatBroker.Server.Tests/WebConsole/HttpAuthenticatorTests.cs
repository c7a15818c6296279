using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Broker.Tests.Security;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.WebConsole.Access;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>HTTP admits those whom a Kafka listener would admit from the same place, and tells the operator why it refuses.</summary>
public sealed class HttpAuthenticatorTests : IDisposable
{
    private const string Outside = "192.0.2.1";
    private const string Loopback = "127.0.0.1";
    private const string NotAccepted =
        "accepts this certificate without SASL. To accept it here, set listener.name.http.ssl.truststore.location";

    private const long RememberedMs = 10_000;

    private readonly TestCertificates _certificates = new();
    private readonly LineLog _log = new();
    private readonly InstantTime _time = new();
    private readonly Dictionary<string, string> _properties = new()
    {
        ["sasl.enabled.mechanisms"] = "PLAIN",
        ["listener.name.a.plain.sasl.jaas.config"] = "a.Module required user_ann=secret;",
        ["listener.name.b.plain.sasl.jaas.config"] = "a.Module required user_bob=secret;",
        ["ssl.keystore.password"] = TestCertificates.Password,
    };

    private UnboundNode _node = null!;
    private HttpAuthenticator _authenticator = null!;

    public HttpAuthenticatorTests() => _properties["ssl.keystore.location"] = _certificates.IssueStore("CN=node");

    public void Dispose()
    {
        _certificates.Dispose();
        _log.Dispose();
    }

    [Theory]
    [InlineData("PLAINTEXT", "none", false, false)]
    [InlineData("SSL", "none", false, true)]
    [InlineData("SSL", "requested", true, true)]
    [InlineData("SASL_PLAINTEXT", "none", true, false)]
    public void One_listener_secures_a_node_and_an_open_one_is_trusted_only_after_its_start(
        string protocol, string clientAuth, bool isSecured, bool controllerMayYetBeSecured)
    {
        _properties["ssl.client.auth"] = clientAuth;
        CreateNode(protocol, "PLAINTEXT");
        UnboundNode controller = _node with
        {
            Config = BrokerConfig.From(new Dictionary<string, string>
            {
                ["process.roles"] = "controller",
                ["node.id"] = "1",
                ["listeners"] = "CONTROLLER://127.0.0.1:9093",
                ["controller.listener.names"] = "CONTROLLER",
                ["controller.quorum.voters"] = "1@127.0.0.1:9093",
            }),
        };

        Assert.Equal(isSecured, HttpAuthenticator.IsSecured(_node));
        Assert.True(HttpAuthenticator.IsSecured(_node with { HasAuthorizer = true }));
        Assert.True(HttpAuthenticator.IsSecured(_node with { LacksSecuredListener = true }));
        Assert.Equal(controllerMayYetBeSecured, HttpAuthenticator.MayYetBeSecured(controller));
        Assert.True(HttpAuthenticator.MayYetBeSecured(_node));
        Assert.False(HttpAuthenticator.MayYetBeSecured(_node with { HasStarted = true }));
    }

    [Fact]
    public async Task A_wrong_password_is_refused_even_where_none_is_needed_and_costs_the_longest_delay()
    {
        _properties["listener.name.b.connection.failed.authentication.delay.ms"] = "777";
        CreateNode("SASL_PLAINTEXT", "SASL_PLAINTEXT");

        Assert.Equal("ANONYMOUS", await UserOfAsync(Request(null), allowsAnonymous: true));
        Assert.Null(await UserOfAsync(Request(null)));
        Assert.Equal(("ann", "bob"), (await UserOfAsync(Request(Basic("ann"))), await UserOfAsync(Request(Basic("bob")))));
        Assert.DoesNotContain(TimeSpan.FromMilliseconds(777), _time.Delays);
        Assert.Null(await UserOfAsync(Request(Basic("ann", "guess")), allowsAnonymous: true));

        Assert.Contains(TimeSpan.FromMilliseconds(777), _time.Delays);
        Assert.Equal([("ann", null), ("bob", null), ("ann", "the credentials are not accepted")], _node.Authentications);
        Assert.Equal(["Warning Failed authentication with /127.0.0.1 for metrics: the credentials are not accepted"], _log.Lines);
    }

    [Fact]
    public async Task A_password_is_checked_again_after_ten_seconds_and_for_each_place()
    {
        CreateNode("SASL_PLAINTEXT", "PLAINTEXT");
        HttpRequest request = Request(Basic("ann"));
        foreach (long nowMs in (long[])[0, RememberedMs - 1]) await UserAtAsync(nowMs, request);
        Assert.Single(_node.Authentications);

        await UserAtAsync(RememberedMs, request);
        await UserAtAsync(RememberedMs, request with { RemoteAddress = IPAddress.Parse("127.0.0.2") });

        Assert.Equal(3, _node.Authentications.Count);

        async Task UserAtAsync(long nowMs, HttpRequest sent)
        {
            _node.MonotonicMs = nowMs;
            Assert.Equal("ann", await UserOfAsync(sent));
        }
    }

    [Fact]
    public async Task A_remembered_password_counts_only_at_the_listener_that_knows_it()
    {
        CreateNode("SASL_PLAINTEXT", "SASL_PLAINTEXT");
        Assert.Equal("ann", await UserOfAsync(Request(Basic("ann"))));

        Assert.Null(await _authenticator.CheckHeaderAsync(HttpService.Metrics, Request(null), Basic("ann"), [Listener("B")], default));
    }

    [Fact]
    public async Task A_form_is_checked_with_its_listener_alone_and_learns_the_cause()
    {
        CreateNode("SASL_PLAINTEXT", "PLAINTEXT");
        List<string> causes = [];
        Credentials ann = Credentials.OfPassword("ann", "secret") with { Refused = causes.Add };

        Assert.NotNull(await _authenticator.LogInAsync(HttpService.Console, Request(null), ann, Listener("A"), default));
        Assert.Null(await _authenticator.LogInAsync(HttpService.Console, Request(null), ann, Listener("B"), default));
        Assert.Equal(["the credentials are not accepted"], causes);
    }

    [Fact]
    public async Task The_users_of_a_listener_on_loopback_cannot_come_from_outside()
    {
        CreateNode("SASL_PLAINTEXT", "SASL_PLAINTEXT");

        Assert.Null(await UserOfAsync(Request(Basic("ann"), Outside)));

        Assert.Equal(("ann", $"{Unreachable("A")}; {Unreachable("B")}"), Assert.Single(_node.Authentications));

        static string Unreachable(string name) =>
            $"{name} does not listen at {Outside}. To accept its users there, set console.listener.name={name} (listener {name})";
    }

    [Theory]
    [InlineData("required", true, null)]
    [InlineData("required", false, "a trusted client certificate is required (listener A)")]
    [InlineData("required", null, "a trusted client certificate is required (listener A)")]
    [InlineData("requested", null, null)]
    public async Task A_password_needs_the_certificate_that_its_listener_requires(string clientAuth, bool? isTrusted, string? failure)
    {
        (_properties["listener.name.a.ssl.client.auth"], _properties["ssl.truststore.location"]) = (clientAuth, _certificates.Authority);
        CreateNode("SASL_SSL", "PLAINTEXT");
        using TestCertificates stranger = new();
        using X509Certificate2? shown = isTrusted is { } trusted ? (trusted ? _certificates : stranger).Issue("CN=x") : null;

        Assert.Equal(failure is null ? "ann" : null, await UserOfAsync(Request(Basic("ann")) with { ClientCertificate = shown }));
        Assert.Equal(failure, Assert.Single(_node.Authentications).Failure);
    }

    [Theory]
    [InlineData(Loopback, false, null)]
    [InlineData(Loopback, true, "unsigned tokens are accepted only from this machine (listener A)")]
    [InlineData("0.0.0.0", true, null)]
    public async Task An_unsigned_token_comes_through_a_proxy_only_to_a_listener_that_is_open_anyway(
        string bound, bool isProxied, string? failure)
    {
        _properties["listener.name.a.sasl.enabled.mechanisms"] = "OAUTHBEARER,PLAIN";
        _properties["listener.name.a.oauthbearer.sasl.jaas.config"] =
            "a.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=node;";
        CreateNode("SASL_PLAINTEXT", "PLAINTEXT", bound);
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        string token = JwtToken.Compose(
            new() { ["alg"] = "none" }, new() { ["sub"] = "eve", ["iat"] = now, ["exp"] = now + 3600 }, static _ => []);

        Assert.Equal(failure is null ? "eve" : null, await UserOfAsync(Request($"Bearer {token}", isProxied: isProxied)));
        Assert.Equal(failure, Assert.Single(_node.Authentications).Failure);
        Assert.Equal("ann", await UserOfAsync(Request(Basic("ann"), isProxied: isProxied)));
    }

    [Fact]
    public async Task A_signed_token_goes_to_the_listener_of_its_issuer_from_anywhere()
    {
        using TestIssuer issuer = new(), other = new();
        _properties["listener.name.b.sasl.enabled.mechanisms"] = "OAUTHBEARER";
        _properties["sasl.oauthbearer.jwks.endpoint.url"] = _properties["sasl.oauthbearer.expected.issuer"] = issuer.Address;
        _properties["sasl.oauthbearer.expected.audience"] = "kafka";
        CreateNode("SASL_PLAINTEXT", "SASL_PLAINTEXT");

        Assert.Equal("eve", await UserOfAsync(Request($"Bearer {issuer.Token("eve")}", isProxied: true)));
        Assert.Null(await UserOfAsync(Request($"Bearer {issuer.Token("eve", audience: "other")}")));
        Assert.DoesNotContain("(listener A)", _node.Authentications[^1].Failure);
        Assert.Null(await UserOfAsync(Request($"Bearer {other.Token("eve")}")));
        Assert.Matches(@"^OAUTHBEARER is not enabled \(listener A\); .* \(listener B\)$", _node.Authentications[^1].Failure);
        Assert.Null(_node.Authentications[^1].User);
    }

    [Theory]
    [InlineData("SSL", Loopback, "DEFAULT", null)]
    [InlineData("SSL", Loopback, "RULE:^OU=(.*)$/$1/", "no mapping rule names the certificate")]
    [InlineData("SSL", Outside, "DEFAULT", $"no Kafka listener at {Outside} {NotAccepted}")]
    [InlineData("SASL_SSL", Loopback, "DEFAULT", $"no Kafka listener at {Loopback} {NotAccepted}")]
    public void A_certificate_needs_a_listener_that_names_its_user(string protocol, string address, string rules, string? failure)
    {
        (TlsListener https, HttpRequest request) = CreateNodeAndRequest(protocol, address, rules);

        Assert.Equal(failure is null ? "CN=ann" : null, _authenticator.Identify(HttpService.Metrics, request, https)?.Name);

        Assert.Equal(failure, Assert.Single(_node.Authentications).Failure);
        Assert.Equal(failure is null ? [] : [$"Warning Failed authentication with /{address} for metrics: {failure}"], _log.Lines);
    }

    [Theory]
    [InlineData("listener.name.http.ssl.truststore.location", true, "CN=ann")]
    [InlineData("listener.name.http.ssl.truststore.location", false, null)]
    [InlineData("ssl.truststore.location", true, null)]
    public void Without_a_Kafka_listener_a_certificate_needs_a_truststore_for_http(string property, bool isOfIssuer, string? user)
    {
        using TestCertificates stranger = new();
        _properties[property] = (isOfIssuer ? _certificates : stranger).Authority;
        (TlsListener https, HttpRequest request) = CreateNodeAndRequest("PLAINTEXT", Outside, "DEFAULT");

        Assert.Equal(user, _authenticator.Identify(HttpService.Metrics, request, https)?.Name);
    }

    [Theory]
    [InlineData(null, "kafka-ann")]
    [InlineData("RULE:^CN=(.*)$/http-$1/", "http-ann")]
    public async Task A_certificate_has_its_name_at_the_Kafka_listener_unless_http_has_rules(string? rules, string user)
    {
        _properties["listener.name.http.ssl.truststore.location"] = _certificates.Authority;
        if (rules is not null) _properties["listener.name.http.ssl.principal.mapping.rules"] = rules;
        (TlsListener https, HttpRequest request) = CreateNodeAndRequest("SSL", Loopback, "RULE:^CN=(.*)$/kafka-$1/");

        Assert.Equal(user, (await _authenticator.AuthenticateAsync(HttpService.Metrics, request, https, true, default))?.Name);
    }

    [Fact]
    public void A_certificate_is_audited_every_ten_seconds_and_a_thousand_are_remembered()
    {
        (TlsListener https, HttpRequest request) = CreateNodeAndRequest("SSL", Loopback, "DEFAULT");
        Assert.Equal([1, 1, 2], ((long[])[0, RememberedMs - 1, RememberedMs]).Select(nowMs => AuditsAfter(request, nowMs)));

        for (int host = 1; host < 1000; host++) AuditsAfter(request with { RemoteAddress = new(host) }, RememberedMs);
        Assert.Equal(1001, AuditsAfter(request, RememberedMs));
        AuditsAfter(request with { RemoteAddress = new(1000) }, RememberedMs);
        Assert.Equal(1003, AuditsAfter(request, RememberedMs));

        int AuditsAfter(HttpRequest sent, long nowMs)
        {
            _node.MonotonicMs = nowMs;
            Assert.Equal("CN=ann", _authenticator.Identify(HttpService.Metrics, sent, https)?.Name);
            return _node.Authentications.Count;
        }
    }

    private static string Basic(string user, string password = "secret") => HttpRegistryTransport.Basic($"{user}:{password}");

    private static HttpRequest Request(string? authorization, string address = Loopback, bool isProxied = false)
    {
        Dictionary<string, string> headers = new() { ["Host"] = address };
        if (authorization is not null) headers["Authorization"] = authorization;
        if (isProxied) headers["X-Forwarded-For"] = Outside;
        return new("GET", "/metrics", headers, IPAddress.Parse(address)) { LocalAddress = IPAddress.Parse(address) };
    }

    private async Task<string?> UserOfAsync(HttpRequest request, bool allowsAnonymous = false) =>
        (await _authenticator.AuthenticateAsync(HttpService.Metrics, request, tls: null, allowsAnonymous, default))?.Name;

    private ListenerIdentity Listener(string name) => _node.Listeners.Single(listener => listener.Name == name);

    private (TlsListener Https, HttpRequest Request) CreateNodeAndRequest(string protocol, string address, string rules)
    {
        _properties["listener.name.a.ssl.client.auth"] = "required";
        _properties["listener.name.a.ssl.truststore.location"] = _certificates.Authority;
        _properties["listener.name.a.ssl.principal.mapping.rules"] = rules;
        CreateNode(protocol, "PLAINTEXT");
        TlsListener https = new(PropertiesOf(HttpService.HttpListener), withSasl: false, static _ => { });

        // As a handshake does, this makes it read its truststore.
        https.Options();
        return (https, Request(null, address) with { ClientCertificate = _certificates.Issue("CN=ann") });
    }

    /// <summary>Makes a node with the listeners A and B, of these protocols.</summary>
    private void CreateNode(string first, string second, string bound = Loopback)
    {
        BrokerConfig config = BrokerConfig.From(new Dictionary<string, string>
        {
            ["process.roles"] = "broker",
            ["node.id"] = "1",
            ["listeners"] = $"A://{bound}:9092,B://{bound}:9094",
            ["advertised.listeners"] = "A://localhost:9092,B://localhost:9094",
            ["listener.security.protocol.map"] = "A:PLAINTEXT,B:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = "B",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "2@localhost:9093",
        });
        _node = new(config, HasAuthorizer: false, _log) { Listeners = [Open("A", first), Open("B", second)], Time = _time };
        _authenticator = new(_node);

        ListenerIdentity Open(string name, string protocol) => new(name, ApiListeners.Broker, protocol)
        {
            Sasl = !protocol.Contains("SASL") ? null
                : new(PropertiesOf(name), isLoopback: false, static () => MetadataImage.Empty, TimeProvider.System, static _ => { }),
            Tls = protocol.Contains("SSL") ? new(PropertiesOf(name), protocol.Contains("SASL"), static _ => { }) : null,
        };
    }

    private ListenerProperties PropertiesOf(string listener) => new(listener, new ConfigResolver(_properties));

    /// <summary>Notes each delay, and ends it at once.</summary>
    private sealed class InstantTime : TimeProvider
    {
        public ConcurrentQueue<TimeSpan> Delays { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Delays.Enqueue(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
