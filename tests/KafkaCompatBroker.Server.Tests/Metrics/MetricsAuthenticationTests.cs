using System.Net.Http.Headers;
using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Tools;
using static KafkaCompatBroker.RegistryClient.HttpRegistryTransport;

namespace KafkaCompatBroker.Metrics.Tests;

public sealed class MetricsAuthenticationTests
{
    private static readonly (string, string) Required = ("metrics.login.required", "true");

    [Fact]
    public async Task Names_need_a_user_who_may_describe_the_cluster_and_health_needs_no_authentication()
    {
        await using TestBroker node = await SecuredBroker.StartAsync(Browser.Endpoint, Required);
        await node.CreateTopicAsync("hidden");
        await node.AddUserAsync(ScramHash.Sha256, "prometheus", "a:b");
        using Browser root = new(node);
        await root.LogInAsync("root");
        await root.CallAsync("acls/create", new
        {
            principal = "User:prometheus",
            permission = "Allow",
            operation = "Describe",
            type = "Cluster",
            name = "kafka-cluster",
            pattern = "Literal",
            host = "*",
        });

        foreach (string path in (string[])["/metrics", "/metrics/confluent", "/metrics/cluster", "/jolokia/search/*:*"])
        {
            Assert.Equal((401, false), await GetAsync(path, null));
            Assert.Equal((401, false), await GetAsync(path, Basic("root:wrong")));
            Assert.Equal((403, false), await GetAsync(path, Basic("ann:secret")));
            Assert.Equal((200, true), await GetAsync(path, Basic("root:secret")));
            await UntilAsync(async () => await GetAsync(path, Basic("prometheus:a:b")) == (200, true));
        }

        foreach (string header in (string[])["Basic", "Basic !", Basic("root"), Basic("root:"), Basic("ann\0root:secret"), "Bearer x.y.z"])
        {
            Assert.Equal((401, false), await GetAsync("/metrics/clients", header));
        }

        Assert.Equal((200, false), await GetAsync("/health/ready", null));
        Assert.Equal((503, false), await GetAsync("/health/stoppable", null));

        async Task<(int Status, bool ShowsName)> GetAsync(string path, string? authorization)
        {
            using HttpRequestMessage request = new(HttpMethod.Get, path);
            request.Headers.Authorization = authorization is null ? null : AuthenticationHeaderValue.Parse(authorization);
            using HttpResponseMessage response = await root.Http.SendAsync(request);
            return ((int)response.StatusCode, (await response.Content.ReadAsStringAsync()).Contains("hidden", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("", true, 401, 200, 200)]
    [InlineData("", false, 200, 200, 200)]
    [InlineData("false", true, 200, 200, 200)]
    [InlineData("true", true, 401, 401, 401)]
    public async Task By_default_a_secured_cluster_shows_names_only_to_its_machine_and_at_the_listener_for_metrics(
        string required, bool isSecured, int elsewhere, int here, int atOwnListener)
    {
        int port = Ports.Next();
        (string, string)[] properties = [("metrics.login.required", required), ("metrics.listener", $"127.0.0.1:{port}")];
        await using TestBroker node = await (isSecured
            ? SecuredBroker.StartAsync([Browser.Endpoint, .. properties]) : TestBroker.StartAsync(Browser.Properties(properties)));
        await node.CreateTopicAsync("hidden");
        using Browser local = new(node), remote = new(node);
        remote.Http.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        foreach (string path in (string[])["/metrics", "/metrics/confluent", "/metrics/cluster", "/jolokia/search/*:*"])
        {
            Assert.Equal((elsewhere, here), (await StatusAsync(remote.Http, path), await StatusAsync(local.Http, path)));
        }

        Assert.Equal(atOwnListener, await StatusAsync(remote.Http, $"http://127.0.0.1:{port}/metrics"));
        Assert.Equal(200, await StatusAsync(remote.Http, "/health/ready"));
        Assert.Equal((elsewhere == 200, here == 200), (await NamesTopicAsync(remote), await NamesTopicAsync(local)));

        static async Task<bool> NamesTopicAsync(Browser browser)
        {
            using HttpResponseMessage response = await browser.Http.GetAsync("/health/stoppable");
            return (await response.Content.ReadAsStringAsync()).Contains("hidden", StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("SSL", null, 503)]
    [InlineData("PLAINTEXT", null, 503)]
    [InlineData("PLAINTEXT", "false", 200)]
    public async Task Until_a_broker_has_its_metadata_it_cannot_know_whether_it_is_secured(string protocol, string? required, int status)
    {
        using TestCertificates certificates = new();
        (int http, int registry) = (Ports.Next(), Ports.Next());
        Dictionary<string, string> properties = new()
        {
            ["process.roles"] = "broker",
            ["listeners"] = "PLAINTEXT://127.0.0.1:0",
            ["listener.security.protocol.map"] = $"PLAINTEXT:{protocol},CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = "PLAINTEXT",
            ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{Ports.Next()}",
            ["ssl.keystore.location"] = certificates.IssueStore("CN=broker"),
            ["ssl.keystore.password"] = TestCertificates.Password,
            ["http.listener"] = $"127.0.0.1:{http}",
            ["schema.registry.listeners"] = $"http://127.0.0.1:{registry}",
        };
        if (required is not null) properties["metrics.login.required"] = properties["schema.registry.login.required"] = required;
        await using TestBroker node = TestBroker.Prepare(properties);
        using CancellationTokenSource stop = new();
        Task starting = node.RunAsync(stop.Token);
        using HttpClient local = new(), remote = new() { DefaultRequestHeaders = { { "X-Forwarded-For", "192.0.2.1" } } };
        await UntilAsync(async () => await Record.ExceptionAsync(() => remote.GetStringAsync($"http://127.0.0.1:{http}/livez")) is null);

        Assert.Equal(200, await StatusAsync(local, $"http://127.0.0.1:{http}/metrics"));
        Assert.Equal(status, await StatusAsync(remote, $"http://127.0.0.1:{http}/metrics"));
        Assert.Equal(status, await StatusAsync(remote, $"http://127.0.0.1:{registry}/schemas/types"));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting);
    }

    [Theory]
    [InlineData("root=secret", 0, "LeaderCount:Value")]
    [InlineData("root=wrong", 1, "needs a user who may describe the cluster")]
    public async Task The_JMX_tool_authenticates(string credentials, int exitCode, string text)
    {
        await using TestBroker node = await SecuredBroker.StartAsync(Browser.Endpoint, Required);
        string[] arguments =
        [
            "--jmx-url", $"{node.Server.HttpEndpoint}", "--jmx-auth-prop", credentials, "--one-time", "true",
            "--object-name", "kafka.server:type=ReplicaManager,name=LeaderCount",
        ];
        using MemoryStream output = new();
        Assert.Equal(exitCode, Toolbox.Run("jmx", arguments, () => new(Stream.Null, output, output, new Dictionary<string, string>())));
        Assert.Contains(text, Encoding.UTF8.GetString(output.ToArray()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_certificate_authenticates()
    {
        using TestCertificates certificates = new();
        await using TestBroker node = await TestBroker.StartAsync(Browser.Properties(
            Required, ("http.ssl.enable", "true"), ("listener.name.http.ssl.client.auth", "requested"),
            ("ssl.keystore.location", certificates.IssueStore("CN=broker")), ("ssl.keystore.password", TestCertificates.Password),
            ("listener.name.http.ssl.truststore.location", certificates.Authority)));
        Assert.Equal((200, 401), (await GetAsync("CN=prometheus"), await GetAsync(null)));

        async Task<int> GetAsync(string? subject)
        {
            SocketsHttpHandler handler = new();
            handler.SslOptions.RemoteCertificateValidationCallback = static (_, shown, _, _) => shown?.Subject == "CN=broker";
            handler.SslOptions.AllowTlsResume = false;
            if (subject is not null) handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificates.Issue(subject);
            using Browser scraper = new(node, handler, "https");
            return (int)(await scraper.Http.GetAsync("/metrics")).StatusCode;
        }
    }

    [Fact]
    public async Task A_node_on_which_no_client_could_authenticate_does_not_start()
    {
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => TestBroker.StartAsync(Browser.Properties(Required)));
        Assert.StartsWith("metrics.login.required=true, but nobody could authenticate", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<int> StatusAsync(HttpClient http, string address)
    {
        using HttpResponseMessage response = await http.GetAsync(address);
        return (int)response.StatusCode;
    }
}
