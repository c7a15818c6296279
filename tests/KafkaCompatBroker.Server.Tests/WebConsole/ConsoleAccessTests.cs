using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Broker.Serving.Authentication;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.WebConsole.Access;
using KafkaCompatBroker.WebConsole.Api;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class ConsoleAccessTests
{
    private const string StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    [Fact]
    public async Task Only_its_own_page_on_this_machine_changes_an_open_cluster()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(("console.hosts", "Kafka.example")));
        await broker.CreateTopicAsync("orders");
        (string, string?, int, int)[] cases =
        [
            ("Host", "localhost:1", 200, 200), ("Host", "[::1]:1", 200, 200), ("Host", "kafka.example", 200, 403),
            ("Host", "rebound.example", 403, 403), ("Host", "localhost.example", 403, 403), ("X-Forwarded-For", "192.0.2.1", 200, 403),
            ("Origin", "http://127.0.0.1:1", 403, 403), ("Origin", "null", 403, 403), ("Sec-Fetch-Site", "same-site", 403, 403),
            ("X-Kafka-Console", null, 403, 403),
        ];
        foreach ((string header, string? value, int reading, int changing) in cases)
        {
            using Browser browser = new(broker);
            browser.Http.DefaultRequestHeaders.Remove(header);
            if (value is not null) browser.Http.DefaultRequestHeaders.Add(header, value);
            Assert.Equal((value, reading, changing), (value, await browser.StatusAsync("topics"), await browser.SendAsync("orders", "a")));
        }

        using Browser own = new(broker);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await own.Http.GetAsync("topics/delete?topic=orders")).StatusCode);
        Assert.Equal(["a", "a"], await own.ReadAsync("orders"));
    }

    [Fact]
    public void Calling_itself_localhost_does_not_make_a_peer_this_machine() => Assert.False(
        RequestOrigin.IsThisMachine(
            new HttpRequest("GET", "/", new Dictionary<string, string> { ["Host"] = "localhost" }, IPAddress.Parse("192.0.2.1"))));

    [Theory]
    [InlineData("read", 200, 403)]
    [InlineData("off", 405, 405)]
    public async Task The_mode_is_kept_by_the_broker(string mode, int reading, int changing)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties(("console.mode", mode)));
        using Browser browser = new(broker);
        Assert.Equal(reading, await browser.StatusAsync("overview"));
        foreach (string change in ApiCalls.Changes.Keys) Assert.Equal(changing, await browser.StatusAsync(change));
    }

    [Fact]
    public async Task A_user_has_the_permissions_of_the_acls_even_beside_an_open_listener()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Browser.Endpoint, ("console.mode", "full"));
        using Browser ann = new(broker), root = new(broker);
        Assert.Equal(200, await root.LogInAsync("root"));
        Assert.Equal(401, await ann.LogInAsync("ann", "wrong"));
        foreach (string call in ApiCalls.Queries.Keys.Concat(ApiCalls.Changes.Keys)) Assert.Equal(401, await ann.StatusAsync(call));

        foreach (string topic in (string[])["orders", "wages"])
        {
            await root.CallAsync("topics/create", new { topic });
            await root.SendAsync(topic, "a");
        }

        await root.CallAsync("acls/create", AllowingAnn("*"));
        Assert.Equal(200, await ann.LogInAsync("ann"));
        Assert.Equal(["orders", "wages"], await root.ListAsync("topics", "name"));
        Assert.Equal(["orders"], await ann.ListAsync("topics", "name"));
        Assert.Equal(["a"], await ann.ReadAsync("orders"));
        Assert.Equal(403, await ann.SendAsync("orders", "b"));
        foreach (string call in (string[])["records", "topic", "topics/delete"])
        {
            Assert.Equal((call, 403), (call, await ann.StatusAsync(call, new { topic = "wages" })));
        }

        foreach (string call in (string[])["acls", "acls/check", "users", "quotas", "clients", "clients/metrics"])
        {
            Assert.Equal((call, 403), (call, await ann.StatusAsync(call)));
        }

        Assert.Null((await ann.CallAsync("overview"))["warnings"]);
        Assert.Contains("Failed authentication with", $"{(await root.CallAsync("overview"))["warnings"]}", StringComparison.Ordinal);

        await root.CallAsync("acls/delete", AllowingAnn("*"));
        Assert.Empty(await ann.ListAsync("topics", "name"));
    }

    [Fact]
    public async Task Acls_for_hosts_are_about_the_browser()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Browser.Endpoint);
        CookieContainer cookies = new();
        using Browser root = new(broker), near = new(broker, new() { CookieContainer = cookies });
        using Browser far = new(broker, new() { CookieContainer = cookies, ConnectCallback = FromSecondAddressAsync });
        await broker.CreateTopicAsync("orders");
        await broker.CreateTopicAsync("wages");
        Assert.Equal((200, 200), (await root.LogInAsync("root"), await far.LogInAsync("ann")));
        await root.CallAsync("acls/create", AllowingAnn("127.0.0.2"));
        await root.CallAsync("acls/create", AllowingAnn("127.0.0.1", "wages"));

        // Neither a session from before the ACLs nor one from another host goes on.
        foreach ((Browser ann, string topic) in ((Browser, string)[])[(far, "orders"), (near, "wages")])
        {
            Assert.Equal((401, 200), (await ann.StatusAsync("topics"), await ann.LogInAsync("ann")));
            Assert.Equal([topic], await ann.ListAsync("topics", "name"));
        }

        near.Http.DefaultRequestHeaders.Add("X-Forwarded-For", "127.0.0.2");
        Assert.Equal((403, 403), (await near.StatusAsync("topics"), await near.LogInAsync("ann")));
    }

    [Fact]
    public async Task A_certificate_has_the_permissions_of_its_subject_at_every_broker_and_the_controller()
    {
        using TestCertificates certificates = new(), strangers = new();
        await using TestCluster cluster = await TestCluster.StartAsync(2, Browser.Properties(
        [
            .. Stores(certificates), ("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT"),
            ("inter.broker.listener.name", "PLAINTEXT"), ("ssl.client.auth", "required"), ("http.ssl.enable", "true"),
            ("listener.name.http.ssl.client.auth", "requested"), ("console.listener.name", "HTTP"),
            ("ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/"), ("authorizer.class.name", StandardAuthorizer),
            ("super.users", "User:ANONYMOUS;User:broker;User:root"),
        ]));
        using Browser root = With(certificates, "root"), ann = With(certificates, "ann");
        using Browser nobody = With(null, ""), stranger = With(strangers, "root");
        Assert.Equal(403, await nobody.StatusAsync("session"));
        await Assert.ThrowsAsync<HttpRequestException>(() => stranger.StatusAsync("session"));

        await root.CallAsync("acls/create", AllowingAnn("127.0.0.2"));
        await root.CallAsync("acls/create", AllowingAnn("127.0.0.2", "own", "Create"));
        await ReadsBothPartitionsOnlyAsync(root, ann);
        Assert.Equal(403, await ann.StatusAsync("topics/delete", new { topic = "orders" }));
        await ann.CallAsync("topics/create", new { topic = "own" });

        Browser With(TestCertificates? authority, string name)
        {
            SocketsHttpHandler browser = new() { ConnectCallback = FromSecondAddressAsync };
            browser.SslOptions.RemoteCertificateValidationCallback = static (_, shown, _, _) => shown?.Subject == "CN=broker";
            browser.SslOptions.AllowTlsResume = false;
            if (authority?.Issue($"CN={name}") is { } own) browser.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => own;
            return new(cluster.Brokers[0], browser, "https");
        }
    }

    [Theory]
    [InlineData(StandardAuthorizer)]
    [InlineData("")]
    public async Task Only_a_super_user_can_hand_a_connection_over(string authorizer)
    {
        await using TestBroker broker =
            await SecuredBroker.StartAsync(("authorizer.class.name", authorizer), ("allow.everyone.if.no.acl.found", "true"));
        using TestClient ann = await broker.ConnectAsync("CLIENTS");
        Assert.Equal(ErrorCode.None, (await ann.AuthenticateAsync(new PlainClient("ann", "secret"))).ErrorCode);
        await ann.SendAsync(ConnectionHandover.Of(new(Principal.UserType, "root"), IPAddress.Loopback), 0);
        Assert.True(await ann.IsClosedByBrokerAsync());
    }

    [Theory]
    [InlineData("User:ANONYMOUS", false, "User:ann")]
    [InlineData("User:root", false, null)]
    [InlineData("User:root", true, "User:ANONYMOUS")]
    public async Task A_broker_that_refuses_the_handover_serves_the_node_only_if_no_permissions_depend_on_it(
        string superUser, bool isOptional, string? principal)
    {
        await using TestBroker broker =
            await SecuredBroker.StartAsync(("super.users", superUser), ("allow.everyone.if.no.acl.found", "true"));
        PeerListener listener = new("PLAINTEXT", NodeSecurity.None)
        {
            Introduction = ConnectionHandover.Of(new(Principal.UserType, "ann"), IPAddress.Loopback),
            IsIntroductionOptional = isOptional,
        };
        using PeerConnections brokers = new(listener, "console", () => broker.Server.Metadata.Image);

        Task<DescribeIdentityResponse> call = brokers.CallAsync(1, new DescribeIdentityRequest(), TimeSpan.FromMinutes(1));

        if (principal is null) await Assert.ThrowsAsync<IOException>(() => call);
        else Assert.Equal(principal, (await call).Principal);
    }

    [Fact]
    public async Task A_session_ends_with_its_password_and_by_logging_out()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Browser.Endpoint);
        using Browser browser = new(broker), copy = new(broker);
        await broker.AddUserAsync(ScramHash.Sha256, "carol", "one");
        Assert.Equal((200, 200), (await browser.LogInAsync("carol", "one"), await browser.StatusAsync("topics")));
        await broker.AddUserAsync(ScramHash.Sha256, "carol", "two");
        Assert.Equal(401, await browser.StatusAsync("topics"));

        using var response = await browser.Http.PostAsync("login", new StringContent("""{"user":"carol","password":"two"}"""));
        string cookie = Assert.Single(response.Headers.GetValues("Set-Cookie"));
        Assert.EndsWith("HttpOnly; SameSite=Strict", cookie, StringComparison.Ordinal);
        copy.Http.DefaultRequestHeaders.Add("Cookie", cookie.Split(';')[0]);
        Assert.Equal(200, await copy.StatusAsync("topics"));
        await browser.CallAsync("logout");
        Assert.Equal(401, await copy.StatusAsync("topics"));
    }

    [Fact]
    public async Task A_script_sends_its_password_with_each_call_and_a_browser_cannot()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Browser.Endpoint);
        await broker.CreateTopicAsync("orders");
        await broker.AddUserAsync(ScramHash.Sha256, "carol", "one");
        using Browser root = Script("root:secret"), carol = Script("carol:one"), wrong = Script("root:wrong");
        await root.CallAsync("topics/create", new { topic = "wages" });
        Assert.Equal(["orders", "wages"], await root.ListAsync("topics", "name"));
        Assert.Empty(await carol.ListAsync("topics", "name"));
        using HttpResponseMessage refusal = await wrong.Http.GetAsync("topics");
        Assert.Equal((HttpStatusCode.Unauthorized, 0), (refusal.StatusCode, refusal.Headers.WwwAuthenticate.Count));

        await broker.AddUserAsync(ScramHash.Sha256, "carol", "two");
        using Browser renewed = Script("carol:two");
        Assert.Equal((200, 401), (await renewed.StatusAsync("topics"), await carol.StatusAsync("topics")));

        (string, string, int)[] ofBrowsers =
        [
            ("User-Agent", "Mozilla/5.0", 401), ("Origin", $"http://{broker.Server.HttpEndpoint}", 401), ("Host", "rebound.example", 403),
        ];
        foreach ((string header, string value, int status) in ofBrowsers)
        {
            using Browser browser = Script("root:secret");
            browser.Http.DefaultRequestHeaders.Add(header, value);
            Assert.Equal(status, await browser.StatusAsync("topics"));
        }

        Browser Script(string user) => new(broker)
        {
            Http = { DefaultRequestHeaders = { Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(user))) } },
        };
    }

    [Theory]
    [InlineData(null, null, 200)]
    [InlineData("192.0.2.1", "kafka.example", 200)]
    [InlineData("192.0.2.1", null, 403)]
    [InlineData(null, "kafka.example", 403)]
    public async Task Passwords_of_a_listener_with_TLS_come_unencrypted_only_from_this_machine_or_a_known_proxy(
        string? forwardedFor, string? host, int status)
    {
        using TestCertificates certificates = new();
        await using TestBroker broker = await SecuredBroker.StartAsync(
        [
            Browser.Endpoint, .. Stores(certificates), ("console.hosts", "kafka.example"),
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_SSL"),
        ]);
        using Browser browser = new(broker) { Http = { DefaultRequestHeaders = { Host = host } } };
        if (forwardedFor is not null) browser.Http.DefaultRequestHeaders.Add("X-Forwarded-For", forwardedFor);
        Assert.Equal((status, status), (await browser.StatusAsync("session"), await browser.LogInAsync("ann")));
    }

    [Fact]
    public async Task A_session_ends_when_its_user_is_removed_from_the_listener()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(Browser.Endpoint);
        using Browser ann = new(broker), bob = new(broker);
        Assert.Equal((200, 200), (await ann.LogInAsync("ann"), await bob.LogInAsync("bob")));
        using TestClient admin = await broker.ConnectAsync();
        string users = SecuredBroker.Users.Replace("user_ann", "user_other", StringComparison.Ordinal);
        await admin.SetAsync(ConfigResourceType.Broker, "1", "listener.name.clients.plain.sasl.jaas.config", users);
        await UntilAsync(async () => await ann.StatusAsync("topics") == 401);
        Assert.Equal(200, await bob.StatusAsync("topics"));
    }

    [Fact]
    public async Task A_token_authenticates_its_subject()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            Browser.Endpoint, ("sasl.enabled.mechanisms", "OAUTHBEARER"),
            ("listener.name.clients.oauthbearer.sasl.jaas.config",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"node\";"));
        using Browser browser = new(broker);
        Assert.Equal(401, await browser.StatusAsync("login", new { token = "nonsense" }));
        Assert.Equal(400, await browser.StatusAsync("login", new { token = new string('x', 600_000) }));
        string groups = new('g', 12_000);
        var unsigned = new { token = $"{Part(new { alg = "none" })}.{Part(new { sub = "ann", exp = 9e9, groups })}." };
        using Browser remote = new(broker);
        remote.Http.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        Assert.Equal(401, await remote.StatusAsync("login", unsigned));
        await browser.CallAsync("login", unsigned);
        Assert.Equal("ann", $"{(await browser.CallAsync("session"))["user"]}");

        static string Part(object json) => System.Buffers.Text.Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(json));
    }

    [Theory]
    [InlineData("SSL", "required", "", "")]
    [InlineData("SSL", "required", "", "CLIENTS")]
    [InlineData("SASL_SSL", "required", "", "")]
    [InlineData("PLAINTEXT", "none", StandardAuthorizer, "")]
    [InlineData("SSL", "requested", StandardAuthorizer, "CLIENTS")]
    public async Task No_user_gets_the_permissions_of_the_node(string protocol, string clientAuth, string authorizer, string listener)
    {
        using TestCertificates certificates = new();
        await using TestBroker broker = await SecuredBroker.StartAsync(
        [
            Browser.Endpoint, .. Stores(certificates), ("listener.name.clients.ssl.client.auth", clientAuth),
            ("listener.security.protocol.map", $"PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:{protocol}"),
            ("authorizer.class.name", authorizer), ("console.listener.name", listener),
            ("super.users", listener == "" ? "User:ANONYMOUS" : "User:CN=broker"),
        ]);
        using Browser browser = new(broker);
        Assert.Equal(403, await browser.StatusAsync("users"));
    }

    [Fact]
    public async Task Other_brokers_are_queried_as_the_user_and_one_that_stops_is_named()
    {
        using TestCertificates certificates = new();
        Dictionary<string, string> properties = Browser.Properties(
        [
            .. Stores(certificates), ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SASL_SSL"),
            ("sasl.enabled.mechanisms", "PLAIN"), ("listener.name.clients.plain.sasl.jaas.config", SecuredBroker.Users),
            ("authorizer.class.name", StandardAuthorizer), ("super.users", "User:ANONYMOUS;User:root"),
        ]);
        await using TestCluster cluster = await TestCluster.StartAsync(2, properties, "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0");
        using Browser root = new(cluster.Brokers[0]), ann = new(cluster.Brokers[0]), lost = new(cluster.Controller);
        Assert.Equal((200, 200, 404), (await root.LogInAsync("root"), await ann.LogInAsync("ann"), await lost.LogInAsync("root")));
        await root.CallAsync("acls/create", AllowingAnn("*"));
        await ReadsBothPartitionsOnlyAsync(root, ann);
        await cluster.Brokers[1].Server.StopAsync();
        await UntilAsync(async () => $"{(await root.CallAsync("overview"))["problems"]}".Contains("offline", StringComparison.Ordinal));
        Assert.Single(await ann.ReadAsync("orders"));
        Assert.Equal([""], await root.ListAsync("topics", "records"));
    }

    [Fact]
    public async Task Http_is_on_plain_kafka_listeners_only_on_request()
    {
        await using TestBroker usual = await TestBroker.StartAsync();
        await using TestBroker sharing = await SecuredBroker.StartAsync(("http.on.kafka.listeners", "true"));
        using HttpClient http = new();
        await sharing.CreateTopicAsync("orders");
        Assert.Contains("orders", await http.GetStringAsync($"http://127.0.0.1:{sharing.Port}/metrics"), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync($"http://127.0.0.1:{sharing.Port}/console/api/topics")).StatusCode);
        foreach (int port in (int[])[usual.Port, sharing.Server.Endpoints["CLIENTS"].Port, sharing.Server.Endpoints["CONTROLLER"].Port])
        {
            await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://127.0.0.1:{port}/health/live"));
        }
    }

    [Fact]
    public async Task The_endpoint_can_have_the_certificate_of_the_node()
    {
        using TestCertificates certificates = new();
        await using TestBroker broker =
            await TestBroker.StartAsync(Browser.Properties([.. Stores(certificates), ("http.ssl.enable", "true")]));
        using HttpClient http = new(
            new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, shown, _, _) => shown?.Subject == "CN=broker" });
        string page = await http.GetStringAsync($"https://{broker.Server.HttpEndpoint}/console");
        Assert.StartsWith("<!DOCTYPE html>", page, StringComparison.Ordinal);
    }

    private static async Task ReadsBothPartitionsOnlyAsync(Browser root, Browser ann)
    {
        await root.CallAsync("topics/create", new { topic = "orders", partitions = 2 });
        foreach (int partition in (int[])[0, 1])
        {
            await UntilAsync(async () => await root.SendAsync("orders", $"{partition}", partition) == 200);
            Assert.Equal(403, await ann.SendAsync("orders", "refused", partition));
        }

        Assert.Equal(["0", "1"], await ann.ReadAsync("orders"));
    }

    private static async ValueTask<Stream> FromSecondAddressAsync(SocketsHttpConnectionContext to, CancellationToken token)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(IPEndPoint.Parse("127.0.0.2:0"));
        await socket.ConnectAsync(IPAddress.Loopback, to.DnsEndPoint.Port, token);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static object AllowingAnn(string host, string name = "orders", string operation = "Read") =>
        new { principal = "User:ann", permission = "Allow", operation, type = "Topic", name, pattern = "Literal", host };

    private static (string, string)[] Stores(TestCertificates certificates) =>
    [
        ("ssl.keystore.location", certificates.IssueStore("CN=broker")), ("ssl.keystore.password", TestCertificates.Password),
        ("ssl.truststore.location", certificates.Authority),
    ];
}
