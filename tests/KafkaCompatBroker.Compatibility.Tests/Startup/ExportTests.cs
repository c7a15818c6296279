using System.Text.Json.Nodes;
using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>What the executable exports to a collector and reports to kafka-jmx.sh.</summary>
public sealed class ExportTests : IDisposable
{
    private const string Lag = "kafka.consumer_group.lag";

    private readonly OtlpReceiver _collector = new();

    private string[] Export => [$"otel.exporter.otlp.endpoint={_collector.Address}", "otel.metric.export.interval=300"];

    public void Dispose() => _collector.Dispose();

    [BrokerExecutableFact]
    public async Task A_collector_gets_metrics_of_the_node_and_of_its_clients_the_log_and_the_requests()
    {
        await using var node = NodeCluster.OfOne([
            .. Export, $"otel.exporter.otlp.headers={OtlpReceiver.Headers}", "otel.traces.sampler=always_on",
            "otel.bsp.schedule.delay=200", "otel.blrp.schedule.delay=200", "offsets.topic.num.partitions=1"]);
        await using var broker = await node.FormatAndLaunchAsync();
        await RunAsync("client-metrics", $"--bootstrap-server {node.Bootstrap()} --alter --name all --metrics * --interval 500");
        using var producer = ConfluentClients.Producer(node.Bootstrap(), static config => config.ClientId = "the-shop");
        await producer.ProduceAsync("orders", new Message<string, string> { Value = "a" });
        using (var consumer = ConfluentClients.Consumer(node.Bootstrap(), static config => config.GroupId = "billing"))
        {
            await consumer.CommitAsync(new("orders", 0, 0));
        }

        await UntilAsync(() => HasCome(Lag, "group", "billing"));
        await UntilAsync(() => HasCome("kafka.message.count", "kafka.cluster.id", NodeCluster.ClusterId));
        await UntilAsync(() => HasCome("dotnet.process.memory.working_set", "service.name", "kafka"));
        await UntilAsync(() => HasCome("org.apache.kafka.producer.node.request.latency.max", "client_id", "the-shop"));
        await UntilAsync(() => _collector.Has("logs", "Created topic orders") && _collector.Has("traces", "the-shop"));

        using var admin = ConfluentClients.Admin(node.Bootstrap());
        await admin.DeleteGroupsAsync(["billing"]);
        await UntilAsync(() => _collector.Metrics.Last(static all => all.Exists(static value => value.Name == "kafka.brokers"))
            .TrueForAll(static value => value.Name != Lag));
    }

    [BrokerExecutableFact]
    public async Task A_collector_that_refuses_is_a_warning_and_the_log_is_JSON_on_request()
    {
        await using var node = NodeCluster.OfOne([.. Export, "log.format=json"]);
        await using var broker = await node.FormatAndLaunchAsync();
        await UntilAsync(() => broker.Output.Any(static line => line.Contains("Metrics cannot be sent", StringComparison.Ordinal)));
        await broker.StopAsync();
        Assert.All(broker.Output, static line => Assert.Equal("1", (string?)JsonNode.Parse(line)!["labels"]!["node_id"]));
    }

    [BrokerExecutableFact]
    public async Task The_JMX_tool_prints_the_columns_of_Kafkas_and_no_exporter_is_loaded_unasked()
    {
        const string Bean = "kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec";
        var port = Ports.Next();
        await using var node = NodeCluster.OfOne();
        await node.FormatAsync();
        await using var broker = await node.LaunchAsync(1, null, "--override", $"http.listener=127.0.0.1:{port}");

        var table = await RunAsync("jmx", $"--jmx-url service:jmx:rmi:///jndi/rmi://:{port}/jmxrmi --object-name {Bean} --one-time true");
        string[] attributes = ["Count", "EventType", "FifteenMinuteRate", "FiveMinuteRate", "MeanRate", "OneMinuteRate", "RateUnit"];
        var head = string.Join(',', attributes.Select(static name => $"\"{Bean}:{name}\""));
        Assert.Matches($"^\"time\",{head}\n\\d+,0,messages,0.0,0.0,0.0,0.0,SECONDS\n$", table);
        Assert.Matches(
            $"^time,\"\\d+\"\n{Bean}:Count,\"0\"\n$",
            await RunAsync("jmx", $"--jmx-url :{port} --object-name {Bean},* --attributes Count --report-format csv --one-time"));
        Assert.DoesNotContain("OpenTelemetry", await File.ReadAllTextAsync($"/proc/{broker.Id}/maps"), StringComparison.Ordinal);
    }

    private static async Task<string> RunAsync(string tool, string arguments)
    {
        var result = await CommandResult.RunAsync(NodeCluster.Script($"kafka-{tool}.sh"), arguments.Split(' '));
        result.Succeeded();
        return result.Output;
    }

    private bool HasCome(string metric, string label, string value) => _collector.Metrics.SelectMany(static all => all)
        .Any(pushedValue => pushedValue.Name == metric && pushedValue.Value > 0 && pushedValue.Labels.Contains(new(label, value)));
}
