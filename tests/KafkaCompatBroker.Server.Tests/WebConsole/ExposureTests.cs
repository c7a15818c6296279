using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Node;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>What other machines can read over HTTP without authentication, and the warnings that the operator gets about it.</summary>
public sealed class ExposureTests
{
    [Theory]
    [InlineData("console.mode", "auto", 403)]
    [InlineData("console.mode", "read", 403)]
    [InlineData("console.mode", "full", 200)]
    [InlineData("console.listener.name", "PLAINTEXT", 200)]
    public async Task Messages_of_a_broker_on_loopback_stay_on_its_machine(string property, string value, int status)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties((property, value)));
        await broker.CreateTopicAsync("orders");
        await broker.AppendAsync("orders", Batches.Of("a"));
        using Browser local = new(broker), remote = new(broker);
        remote.Http.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        Assert.Equal(["a"], await local.ReadAsync("orders"));
        Assert.Equal(["orders"], await remote.ListAsync("topics", "name"));
        foreach (string call in (string[])["records", "record", "recor%64s"])
        {
            string query = call == "record" ? "?partition=0&offset=0" : "";
            Assert.Equal(status, await remote.StatusAsync(call + query, new { topic = "orders" }));
        }
    }

    [OwnNetwork.OwnNetworkFact]
    [Trait("Group", "Slow")]
    public Task Other_machines_see_messages_on_a_Kafka_port_but_not_on_the_port_for_metrics() => OwnNetwork.RunAsync(static async _ =>
    {
        await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["listeners"] = "PLAINTEXT://0.0.0.0:0,CONTROLLER://127.0.0.1:0",
            ["advertised.listeners"] = "PLAINTEXT://localhost:0",
            ["http.listener"] = "0.0.0.0:0",
            ["http.on.kafka.listeners"] = "true",
        });
        await broker.CreateTopicAsync("orders");
        using Browser atKafka = At(broker.Port), atMetrics = At(broker.Server.HttpEndpoint!.Port);
        Assert.Equal(200, await atKafka.StatusAsync("records", new { topic = "orders" }));
        Assert.Equal(["orders"], await atMetrics.ListAsync("topics", "name"));
        Assert.Contains("orders", await atMetrics.Http.GetStringAsync("/metrics"), StringComparison.Ordinal);
        (int status, string body) = await atMetrics.PostAsync("records", """{"topic":"orders"}""");
        Assert.Equal((403, true), (status, body.Contains("console.mode=full", StringComparison.Ordinal)));

        Browser At(int port) => new(broker) { Http = { BaseAddress = new($"http://{OwnNetwork.Outside}:{port}/console/api/") } };
    });

    [Theory]
    [InlineData("0.0.0.0", "0.0.0.0", false, "", "")]
    [InlineData("0.0.0.0", "0.0.0.0", false, "console.mode=full", "messages")]
    [InlineData("0.0.0.0", "127.0.0.1", false, "", "")]
    [InlineData("0.0.0.0", "0.0.0.0", false, "console.mode=off", "")]
    [InlineData("127.0.0.1", "0.0.0.0", false, "", "")]
    [InlineData("127.0.0.1", "192.0.2.1", false, "console.mode=full", "messages")]
    [InlineData("0.0.0.0", "0.0.0.0", true, "", "")]
    [InlineData("0.0.0.0", "0.0.0.0", true, "console.listener.name=PLAINTEXT", "messages")]
    [InlineData("0.0.0.0", "0.0.0.0", true, "metrics.listener=0.0.0.0:9404", "names")]
    [InlineData("0.0.0.0", "0.0.0.0", false, "metrics.listener=0.0.0.0:9404", "")]
    public void The_start_warns_of_what_others_can_read(string kafka, string http, bool hasAuthorizer, string property, string expected)
    {
        Dictionary<string, string> properties = new()
        {
            ["process.roles"] = "broker",
            ["node.id"] = "1",
            ["listeners"] = $"PLAINTEXT://{kafka}:9092",
            ["advertised.listeners"] = "PLAINTEXT://localhost:9092",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "2@localhost:9093",
        };
        if (property.Split('=') is [var name, var value]) properties[name] = value;
        using LineLog log = new();
        UnboundNode node = new(BrokerConfig.From(properties), hasAuthorizer, log);
        IPEndPoint endpoint = new(IPAddress.Parse(http), 9404);
        HttpExposure.Warn(node, [endpoint], node.Config.Observation.MetricsListener.Port is null ? null : endpoint);
        Assert.All(log.Lines, line => Assert.StartsWith($"Warning Anybody who reaches {http}:9404 ", line, StringComparison.Ordinal));
        IEnumerable<string> subjects = log.Lines.Select(static line => line.Contains("read messages") ? "messages" : "names");
        Assert.Equal(expected, string.Join(' ', subjects));
    }

    [Theory]
    [InlineData("192.0.2.1", true, 1)]
    [InlineData("192.0.2.1", false, 0)]
    [InlineData("127.0.0.1", true, 0)]
    public void The_start_warns_of_an_open_registry_beyond_loopback(string address, bool isOpen, int warnings)
    {
        using LineLog log = new();
        HttpExposure.WarnOfRegistry(new UnboundNode(null!, false, log), new(IPAddress.Parse(address), 8081), isOpen, false);
        Assert.Equal(warnings, log.Lines.Count(static line => line.Contains("Schema Registry without authentication")));
    }
}
