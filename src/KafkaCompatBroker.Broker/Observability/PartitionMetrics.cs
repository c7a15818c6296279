using KafkaCompatBroker.Broker.Partitions;
using static KafkaCompatBroker.Broker.Observability.Metric;

namespace KafkaCompatBroker.Broker.Observability;

/// <summary>
/// The replicas of this broker, as Apache Kafka's MBeans ReplicaManager, Partition and Log show them, and the partitions that it leads, as
/// kafka_exporter does.
/// </summary>
internal sealed class PartitionMetrics(PartitionHost host) : IMetricsSource
{
    private static readonly BeanType Partition = new("kafka.cluster", "Partition");
    private static readonly BeanType Log = new("kafka.log", "Log");

    private static readonly MetricRow<WatchedReplica>[] Replicas =
    [
        new(Partition.Gauge("UnderMinIsr", "1 on the leader of a partition with fewer replicas in sync than min.insync.replicas."),
            static one => one.Report.IsUnderInSyncMin ? 1 : 0),
        new(Partition.Gauge("AtMinIsr", "1 on the leader of a partition with exactly min.insync.replicas in sync."),
            static one => one.Report.IsAtInSyncMin ? 1 : 0),
        new(Partition.Gauge("UnderReplicated", "1 on the leader of a partition whose replicas are not all in sync."),
            static one => one.Report.IsUnderReplicated ? 1 : 0),
        new(Partition.Gauge("ReplicasCount", "Replicas of a partition, told by its leader; 0 elsewhere."),
            static one => one.Report.IsLeader ? one.Report.Assignment.Replicas.Count : 0),
        new(Partition.Gauge("InSyncReplicasCount", "Replicas in sync, told by the leader of the partition; 0 elsewhere."),
            static one => one.Report.IsLeader ? one.Report.Assignment.Isr.Count : 0),
        new(Log.Gauge("Size", "Bytes of the segments of a replica."), static one => one.Report.Log.SizeBytes),
        new(Log.Gauge("NumLogSegments", "Segments of a replica."), static one => one.Report.Log.SegmentCount),
        new(Log.Gauge("LogStartOffset", "First offset that a replica holds."), static one => one.Report.Log.LogStartOffset),
        new(Log.Gauge("LogEndOffset", "Next offset to be written to a replica."), static one => one.Report.Log.LogEndOffset),
    ];

    private static readonly MetricRow<WatchedReplica>[] Led =
    [
        new(Gauge("kafka_topic_partition_current_offset", "First offset of a partition that consumers cannot read yet."),
            static one => one.Report.HighWatermark),
        new(Gauge("kafka_topic_partition_oldest_offset", "First offset of a partition."), static one => one.Report.Log.LogStartOffset),
        new(Gauge("kafka_topic_partition_leader", "Broker that leads a partition."), static one => one.Report.Assignment.Leader)
        {
            IsSummable = false,
        },
        new(Gauge("kafka_topic_partition_leader_is_preferred", "1 when the first replica of a partition leads it."),
            static one => one.Report.Assignment.Replicas[0] == one.Report.Assignment.Leader ? 1 : 0),
        new(Gauge("kafka_topic_partition_replicas", "Replicas of a partition."), static one => one.Report.Assignment.Replicas.Count),
        new(Gauge("kafka_topic_partition_in_sync_replica", "Replicas of a partition that are in sync."),
            static one => one.Report.Assignment.Isr.Count),
        new(Gauge("kafka_topic_partition_under_replicated_partition", "1 when not all replicas of a partition are in sync."),
            static one => one.Report.IsUnderReplicated ? 1 : 0),
    ];

    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        // The partitions of a topic come one after the other, as folding needs them.
        List<WatchedReplica> all = [.. host.Partitions.Select(static partition => new WatchedReplica(partition.Report()))];
        Count("PartitionCount", "Replicas on this broker.", static _ => true);
        Count("LeaderCount", "Partitions that this broker leads.", static one => one.Report.IsLeader);
        Count("UnderReplicatedPartitions", "Partitions led here whose replicas are not all in sync.",
            static one => one.Report.IsUnderReplicated);
        Count("UnderMinIsrPartitionCount", "Partitions led here with fewer replicas in sync than min.insync.replicas.",
            static one => one.Report.IsUnderInSyncMin);
        Count("AtMinIsrPartitionCount", "Partitions led here with exactly min.insync.replicas in sync.",
            static one => one.Report.IsAtInSyncMin);
        Count("OfflineReplicaCount", "Replicas in log directories that failed.", static one => one.Report.Log.IsOffline);

        all.RemoveAll(one => !writer.Config.Topics.Admits(one.Report.Name.Topic));
        List<WatchedReplica> led = all.FindAll(static one => one.Report.IsLeader);
        writer.Add(Replicas, all);
        writer.Add(Led, led);
        // Told by one broker a topic, so that a count of it is the number of topics.
        Metric partitions = Gauge("kafka_topic_partitions", "Partitions of a topic.");
        foreach (WatchedReplica one in led)
        {
            if (one.Report.Name.Partition == 0 && host.Image.Topic(one.Report.Name.Topic) is { } topic)
                writer.Add(partitions, topic.Partitions.Length, ("topic", topic.Name));
        }

        return ValueTask.CompletedTask;

        void Count(string name, string help, Func<WatchedReplica, bool> counts) =>
            writer.Add(BeanType.Replicas.Gauge(name, help), all.Count(counts));
    }

    private sealed record WatchedReplica(ReplicaReport Report) : IMetricSubject<WatchedReplica>
    {
        public void Label(MetricsWriter writer, bool isFolded) => writer.LabelPartition(Report.Name.Topic, Report.Name.Partition, isFolded);

        public bool FoldsWith(WatchedReplica other) => other.Report.Name.Topic == Report.Name.Topic;
    }
}
