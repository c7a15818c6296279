using System.Net.Http.Headers;
using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Tools;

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
            ("ssl.truststore.location", certificates.Authority)));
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

    private static string Basic(string credentials) => $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials))}";
}
