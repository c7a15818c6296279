using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// The live brokers, under the names of kafka_exporter. Only the broker with the lowest id reports them, so that sums are right.
/// </summary>
/// <param name="cluster">The newest image.</param>
/// <param name="listener">The listener whose addresses are reported.</param>
internal sealed class BrokerListMetrics(ClusterView cluster, string listener) : IMetricsSource
{
    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        MetadataImage image = cluster.Image;
        if (image.Brokers.Values.FirstOrDefault(static broker => !broker.IsFenced)?.Id == cluster.NodeId)
        {
            Write(writer, image, listener);
        }

        return ValueTask.CompletedTask;
    }

    public static void Write(MetricsWriter writer, MetadataImage image, string listener)
    {
        BrokerImage[] live = [.. image.Brokers.Values.Where(static broker => !broker.IsFenced)];
        writer.Add(Metric.Gauge("kafka_brokers", "Active brokers."), live.Length);
        Metric info = Metric.Gauge("kafka_broker_info", "1 for each active broker.");
        foreach (BrokerImage broker in live)
        {
            writer.Add(info, 1, ("id", $"{broker.Id}"), ("address", broker.EndpointOf(listener) is { } at ? $"{at.Host}:{at.Port}" : ""));
        }
    }
}
