using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Metrics;

/// <summary>Partitions without a leader. A controller's metric that Confluent's dashboards look for among a broker's, too.</summary>
internal sealed class OfflineMetrics(ClusterView cluster) : IMetricsSource
{
    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        writer.Add(
            BeanType.Controller.Gauge("OfflinePartitionsCount", "Partitions without a leader."),
            cluster.Image.TopicsById.Values.Sum(
                static topic => topic.Partitions.Count(static partition => partition.Leader == PartitionImage.NoLeader)));
        return ValueTask.CompletedTask;
    }
}
