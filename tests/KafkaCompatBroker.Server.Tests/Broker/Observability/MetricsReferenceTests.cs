using System.Text.RegularExpressions;
using KafkaCompatBroker.Metrics;

namespace KafkaCompatBroker.Broker.Tests.Observability;

public sealed partial class MetricsReferenceTests
{
    private const string Introduction = """
        # Metrics
        <!-- Generated: run MetricsReferenceTests with UPDATE_DOCS=1. -->

        A node serves those of these metrics that apply to it. [Monitor a cluster](../how-to/monitor.md) says which matter most.

        | Name | Type | Meaning |
        |---|---|---|

        """;

    [Fact]
    public async Task The_reference_has_every_metric_with_its_help()
    {
        Dictionary<string, Metric> metrics = NamedInSource().DistinctBy(metric => metric.Name).ToDictionary(metric => metric.Name);
        using ScratchDirectory store = new();
        await using TestBroker node = await WatchedNode.StartAsync(
        [
            "schema.registry.listeners=http://127.0.0.1:0", "remote.log.storage.system.enable=true",
            "remote.log.storage.manager.class.name=directory", $"rsm.config.storage.root={store.Path}",
        ]);
        await node.AppendAsync("orders", Batches.Of("a"));
        await node.CommitAsync("shop", 0);
        using HttpClient http = new();
        await http.GetStringAsync($"http://{node.Server.SchemaRegistryEndpoint}/subjects");

        // Some sources measure only from their first periodic run on.
        await UntilPassesAsync(async () =>
        {
            await node.Server.Metrics!.ReadAsync(metric => (metrics[metric.Name] = metric) is not null);
            string expected = Introduction + string.Concat(metrics.Values.OrderBy(metric => metric.Name, StringComparer.Ordinal)
                .Select(metric => $"| `{metric.Name}` | {metric.Kind.ToString().ToLowerInvariant()} | {metric.Help} |\n"));

            Assert.Equal(expected, GeneratedPage.Current("metrics.md", expected));
        });
    }

    // Also those that only a node in trouble, or with mirrors, reports.
    private static IEnumerable<Metric> NamedInSource() =>
        from file in Directory.GetFiles(Path.Combine(Folders.Repository, "src", "services", "Metrics"), "*.cs")
        from Match match in Definition().Matches(File.ReadAllText(file))
        select new Metric(match.Groups[2].Value, Enum.Parse<MetricKind>(match.Groups[1].Value), match.Groups[3].Value);

    [GeneratedRegex("(Gauge|Counter)\\(\\s*\"(kafka_\\w+)\",\\s*\"([^\"]+)\"\\)")]
    private static partial Regex Definition();
}
