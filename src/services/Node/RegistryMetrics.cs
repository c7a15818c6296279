using System.Collections.Concurrent;
using System.Globalization;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Registry;

namespace KafkaCompatBroker.Node;

/// <summary>The responses and the size of a broker's Schema Registry. Reading them does not open the registry.</summary>
internal sealed class RegistryMetrics(Func<RegistryStatistics?> statistics) : IMetricsSource
{
    private const string Prefix = "kafka_schema_registry_";

    private readonly ConcurrentDictionary<int, long> _responses = new() { [200] = 0 };

    public bool? IsOfBroker => true;

    /// <summary>Counts a response, and returns it.</summary>
    public HttpResponse Count(HttpResponse response)
    {
        _responses.AddOrUpdate(response.Status, 1, static (_, count) => count + 1);
        return response;
    }

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        Metric responses = Metric.Counter($"{Prefix}responses_total", "Responses of the Schema Registry, by HTTP status.");
        foreach ((int status, long count) in _responses.ToArray().OrderBy(static entry => entry.Key))
        {
            writer.Add(responses, count, ("status", status.ToString(CultureInfo.InvariantCulture)));
        }

        if (statistics() is not { } read) return ValueTask.CompletedTask;
        writer.Add(Metric.Counter($"{Prefix}changes_total", "Changes that this broker has committed."), read.Changes);
        writer.Add(Metric.Gauge($"{Prefix}subjects", "Subjects, including soft deleted ones."), read.Subjects);
        writer.Add(Metric.Gauge($"{Prefix}versions", "Versions of all subjects, including soft deleted ones."), read.Versions);
        writer.Add(Metric.Gauge($"{Prefix}used_ratio", "The part of the registry's capacity that is in use."), read.UsedShare);
        writer.Add(Metric.Gauge($"{Prefix}bad_records", "Records of the topic that are malformed or redefine an id."), read.BadRecords);
        return ValueTask.CompletedTask;
    }
}
