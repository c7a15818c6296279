using System.Net;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

public sealed class ExporterAgentTests
{
    private const string Agent = "-javaagent:/opt/jmx_prometheus_javaagent-1.0.1.jar=";

    [BrokerExecutableFact]
    public async Task The_port_of_the_JMX_exporter_serves_metrics_and_nothing_else()
    {
        await using var node = NodeCluster.OfOne();
        int port = Ports.Next();
        await using BrokerProcess broker = await BrokerProcess.StartAsync(
            "env",
            [
                $"KAFKA_OPTS={Agent}127.0.0.1:{port}:/opt/rules.yml -javaagent:/opt/jolokia.jar=password=hunter2",
                NodeCluster.Script("kafka-server-start.sh"), node.PropertiesFile(), "--auto-format",
            ]);
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://127.0.0.1:{port}") };

        Assert.Contains("\nkafka_server_", await client.GetStringAsync("/metrics"), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, (await client.GetAsync("/jolokia/version")).StatusCode);
        Assert.Equal(2, broker.Output.Count(line => line.Contains("is not run", StringComparison.Ordinal)));
        Assert.DoesNotContain(broker.Output, line => line.Contains("hunter2", StringComparison.Ordinal));
    }
}
