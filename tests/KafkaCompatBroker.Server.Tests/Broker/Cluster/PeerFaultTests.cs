using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>A node that cannot join says why.</summary>
public sealed class PeerFaultTests
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    // Side by side, because some causes are reported only after seconds.
    [Fact]
    [Trait("Group", "Slow")]
    public async Task Each_cause_is_in_the_health_check_and_once_in_the_log_with_the_address_of_the_peer()
    {
        using TestCertificates trusted = new(), other = new();
        await using TestBroker open = await TestBroker.StartAsync();
        await using TestBroker secured = await TestBroker.StartAsync(new Dictionary<string, string>(Secured(trusted, "secret"))
        {
            ["listeners"] = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:ANONYMOUS",
        });
        int openPort = open.Server.Endpoints["CONTROLLER"].Port;
        int securedPort = secured.Server.Endpoints["CONTROLLER"].Port;

        await Task.WhenAll(
            FailsAsync(Ports.Next(), [], "the connection is refused"),
            FailsAsync(open.Port, [], "this port is not a controller listener"),
            FailsAsync(openPort, [], "it belongs to another cluster"),
            FailsAsync(openPort, new() { ["node.id"] = "1" }, "the active controller has the node.id", open.Server.ClusterId),
            FailsAsync(securedPort, [], "it closes the connection"),
            FailsAsync(securedPort, Secured(other, "secret"), "the TLS handshake failed"),
            FailsAsync(securedPort, Secured(trusted, "wrong"), "SASL authentication failed"),
            FailsAsync(securedPort, Secured(trusted, "secret"), "it does not authorize this node"));
    }

    [Fact]
    public async Task A_client_with_a_version_that_Kafka_4_has_removed_is_named()
    {
        LineLog log = new();
        await using TestBroker broker = await TestBroker.StartAsync(loggers: log);
        using TestClient client = await broker.ConnectAsync();

        // Fetch v3 with the client id "old".
        await client.SendRawAsync((byte[])[0, 0, 0, 13, 0, (byte)ApiKey.Fetch, 0, 3, 0, 0, 0, 1, 0, 3, .. "old"u8]);

        Assert.True(await client.IsClosedByBrokerAsync());
        Assert.Contains("Upgrade the client 'old'", await log.FindAsync("Fetch v3"), StringComparison.Ordinal);
    }

    private static Dictionary<string, string> Secured(TestCertificates certificates, string password) => new()
    {
        ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL",
        ["ssl.keystore.location"] = certificates.IssueStore("CN=node"),
        ["ssl.keystore.password"] = TestCertificates.Password,
        ["ssl.truststore.location"] = certificates.Authority,
        ["sasl.enabled.mechanisms"] = "PLAIN",
        ["sasl.mechanism.controller.protocol"] = "PLAIN",
        ["listener.name.controller.plain.sasl.jaas.config"] = $"{Plain} username=\"node\" password=\"{password}\" user_node=\"secret\";",
    };

    private static async Task FailsAsync(int controllerPort, Dictionary<string, string> properties, string cause, string? clusterId = null)
    {
        LineLog log = new();
        int httpPort = Ports.Next();
        await using TestBroker node = TestBroker.Prepare(
            new Dictionary<string, string>(properties)
            {
                ["process.roles"] = "broker",
                ["node.id"] = properties.GetValueOrDefault("node.id", "7"),
                ["listeners"] = "PLAINTEXT://127.0.0.1:0",
                ["controller.quorum.bootstrap.servers"] = $"127.0.0.1:{controllerPort}",
                ["http.listener"] = $"127.0.0.1:{httpPort}",
                ["initial.broker.registration.timeout.ms"] = "600000",
            },
            log, clusterId);
        using CancellationTokenSource givenUp = new();
        Task starting = node.RunAsync(givenUp.Token);
        string expected = $"Cannot use the controller at 127.0.0.1:{controllerPort}: {cause}";
        using HttpClient http = new();

        await log.FindAsync(expected);
        await UntilAsync(async () =>
            (await (await http.GetAsync($"http://127.0.0.1:{httpPort}/health/ready")).Content.ReadAsStringAsync()).Contains(expected));

        await givenUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting);
        Assert.Single(log.Lines, line => line.Contains(expected, StringComparison.Ordinal));
    }
}
