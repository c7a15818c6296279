using System.Collections;

namespace KafkaCompatBroker.Host.Tests;

public sealed class ExporterAgentTests
{
    private const string Agent = "-javaagent:/opt/jmx_prometheus_javaagent-1.0.1.jar=";

    [Theory]
    [InlineData("7071:/rules.yml", "0.0.0.0:9404", "0.0.0.0:7071", "0.0.0.0:9404")]
    [InlineData("[::1]:7071:/rules.yml", null, "[::1]:7071", null)]
    [InlineData("9404:/rules.yml", "0.0.0.0:9404", null, "0.0.0.0:9404")]
    [InlineData("9404:/rules.yml", null, "0.0.0.0:9404", "")]
    public void The_console_stays_where_it_is_unless_the_exporter_has_its_port(
        string arguments, string? given, string? metricsListener, string? httpListener)
    {
        Hashtable environment = new() { ["KAFKA_JMX_OPTS"] = Agent + arguments };
        if (given is not null) environment["KAFKA_HTTP_LISTENER"] = given;

        Dictionary<string, string> properties = NodePropertiesTests.Load(null, [], environment);

        Assert.Equal(metricsListener, properties.GetValueOrDefault("metrics.listener"));
        Assert.Equal(httpListener, properties.GetValueOrDefault("http.listener"));
    }

    [Fact]
    public void A_port_that_the_exporter_protects_stays_closed()
    {
        using var scratch = new ScratchDirectory();
        string rules = scratch.Write("rules.yml", "rules: []\nhttpServer:\n  authentication:\n    basic: {}\n");

        Assert.DoesNotContain(
            "metrics.listener", NodePropertiesTests.Load(null, [], new Hashtable { ["KAFKA_OPTS"] = $"{Agent}1:{rules}" }));
    }

    [Fact]
    public void The_address_of_the_metrics_reporter_of_Strimzi_serves_metrics() => Assert.Equal(
        "0.0.0.0:8080",
        NodePropertiesTests.Load(null, [new("prometheus.metrics.reporter.listener", "http://:8080")], new Hashtable())["metrics.listener"]);
}
