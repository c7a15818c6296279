using KafkaCompatBroker.Broker.Partitions;

namespace KafkaCompatBroker.Metrics;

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
        writer.Add(
            Metric.Gauge("kafka_server_withdrawn_replicas", "Replicas that have left the ISR because of a full, stalled or damaged log."),
            host.Partitions.Count(static partition => partition.IsWithdrawn));

        all.RemoveAll(one => !writer.Config.Topics.Admits(one.Report.Name.Topic));
        List<LeaderSeries> led = [.. all.Where(static one => one.Report.IsLeader).Select(static one => Lead(one.Report))];
        writer.Add(Replicas, all);
        writer.Add(LeaderSeries.Rows, led);
        // Told by one broker a topic, so that a count of it is the number of topics.
        foreach (LeaderSeries one in led)
        {
            if (one.Name.Partition == 0 && host.Image.Topic(one.Name.Topic) is { } topic)
                writer.Add(LeaderSeries.Partitions, topic.Partitions.Length, ("topic", topic.Name));
        }

        return ValueTask.CompletedTask;

        void Count(string name, string help, Func<WatchedReplica, bool> counts) =>
            writer.Add(BeanType.Replicas.Gauge(name, help), all.Count(counts));
    }

    private static LeaderSeries Lead(ReplicaReport one) => new(
        one.Name, one.Assignment.Leader, one.Assignment.Replicas, one.Assignment.Isr.Count, one.Log.LogStartOffset, one.HighWatermark);

    private sealed record WatchedReplica(ReplicaReport Report) : IMetricSubject<WatchedReplica>
    {
        public void Label(MetricsWriter writer, bool isFolded) => writer.LabelPartition(Report.Name.Topic, Report.Name.Partition, isFolded);

        public bool FoldsWith(WatchedReplica other) => other.Report.Name.Topic == Report.Name.Topic;
    }
}
