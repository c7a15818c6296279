using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Metrics.Metric;

namespace KafkaCompatBroker.Metrics;

/// <summary>A partition under the names of kafka_exporter. Its offsets are null when its leader has not responded.</summary>
internal readonly record struct LeaderSeries(
    TopicPartition Name, int Leader, IReadOnlyList<int> Replicas, int InSync, long? Start, long? End)
    : IMetricSubject<LeaderSeries>
{
    public static readonly Metric Partitions = Gauge("kafka_topic_partitions", "Partitions of a topic.");

    public static readonly MetricRow<LeaderSeries>[] Rows =
    [
        new(Gauge("kafka_topic_partition_current_offset", "First offset of a partition that consumers cannot read yet."),
            static partition => partition.End),
        new(Gauge("kafka_topic_partition_oldest_offset", "First offset of a partition."), static partition => partition.Start),
        new(Gauge("kafka_topic_partition_leader", "Broker that leads a partition."), static partition => partition.Leader)
        {
            IsSummable = false,
        },
        new(Gauge("kafka_topic_partition_leader_is_preferred", "1 when the first replica of a partition leads it."),
            static partition => partition.Replicas[0] == partition.Leader ? 1 : 0),
        new(Gauge("kafka_topic_partition_replicas", "Replicas of a partition."), static partition => partition.Replicas.Count),
        new(Gauge("kafka_topic_partition_in_sync_replica", "Replicas of a partition that are in sync."),
            static partition => partition.InSync),
        new(Gauge("kafka_topic_partition_under_replicated_partition", "1 when not all replicas of a partition are in sync."),
            static partition => partition.InSync < partition.Replicas.Count ? 1 : 0),
    ];

    public void Label(MetricsWriter writer, bool isFolded) => writer.LabelPartition(Name.Topic, Name.Partition, isFolded);

    public bool FoldsWith(LeaderSeries other) => other.Name.Topic == Name.Topic;
}
