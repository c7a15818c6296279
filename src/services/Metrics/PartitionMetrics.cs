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
            static replica => replica.Report.IsUnderInSyncMin ? 1 : 0),
        new(Partition.Gauge("AtMinIsr", "1 on the leader of a partition with exactly min.insync.replicas in sync."),
            static replica => replica.Report.IsAtInSyncMin ? 1 : 0),
        new(Partition.Gauge("UnderReplicated", "1 on the leader of a partition whose replicas are not all in sync."),
            static replica => replica.Report.IsUnderReplicated ? 1 : 0),
        new(Partition.Gauge("ReplicasCount", "Replicas of a partition, reported by its leader; 0 elsewhere."),
            static replica => replica.Report.IsLeader ? replica.Report.Assignment.Replicas.Count : 0),
        new(Partition.Gauge("InSyncReplicasCount", "Replicas in sync, reported by the leader of the partition; 0 elsewhere."),
            static replica => replica.Report.IsLeader ? replica.Report.Assignment.Isr.Count : 0),
        new(Log.Gauge("Size", "Bytes of the segments of a replica."), static replica => replica.Report.Log.SizeBytes),
        new(Log.Gauge("NumLogSegments", "Segments of a replica."), static replica => replica.Report.Log.SegmentCount),
        new(Log.Gauge("LogStartOffset", "First offset that a replica holds."), static replica => replica.Report.Log.LogStartOffset),
        new(Log.Gauge("LogEndOffset", "Next offset to be written to a replica."), static replica => replica.Report.Log.LogEndOffset),
    ];

    // The list of the last scrape, for the next one.
    private List<WatchedReplica>? _unused;

    public bool? IsOfBroker => true;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        // Not an object for each replica: collections during a long scrape would have to move them all, and stop the node meanwhile.
        // The partitions of a topic come one after the other, as folding needs them.
        List<WatchedReplica> all = Interlocked.Exchange(ref _unused, null) ?? [];
        foreach (Partition partition in host.Partitions) all.Add(new(partition.Report()));
        Count("PartitionCount", "Replicas on this broker.", static _ => true);
        Count("LeaderCount", "Partitions that this broker leads.", static replica => replica.Report.IsLeader);
        Count("UnderReplicatedPartitions", "Partitions led here whose replicas are not all in sync.",
            static replica => replica.Report.IsUnderReplicated);
        Count("UnderMinIsrPartitionCount", "Partitions led here with fewer replicas in sync than min.insync.replicas.",
            static replica => replica.Report.IsUnderInSyncMin);
        Count("AtMinIsrPartitionCount", "Partitions led here with exactly min.insync.replicas in sync.",
            static replica => replica.Report.IsAtInSyncMin);
        Count("OfflineReplicaCount", "Replicas in log directories that failed.", static replica => replica.Report.Log.IsOffline);
        writer.Add(
            Metric.Gauge("kafka_server_withdrawn_replicas", "Replicas that have left the ISR because of a full, stalled or damaged log."),
            host.Partitions.Count(static partition => partition.IsWithdrawn));
        writer.Add(
            Metric.Gauge("kafka_server_incomplete_replicas", "Replicas that have lost records and are not in sync again."),
            host.IncompleteCount);

        all.RemoveAll(replica => !writer.Config.Topics.Admits(replica.Report.Name.Topic));
        writer.Add(Replicas, all);
        writer.Add(LeaderSeries.Rows, Led(all), CountOf(all, static replica => replica.Report.IsLeader));
        // Only one broker reports it for each topic, so a count of the series is the number of topics.
        foreach (LeaderSeries series in Led(all))
        {
            if (series.Name.Partition == 0 && host.Image.Topic(series.Name.Topic) is { } topic)
            {
                writer.Add(LeaderSeries.Partitions, topic.Partitions.Length, ("topic", topic.Name));
            }
        }

        all.Clear();
        _unused = all;
        return ValueTask.CompletedTask;

        void Count(string name, string help, Func<WatchedReplica, bool> counts) =>
            writer.Add(BeanType.Replicas.Gauge(name, help), CountOf(all, counts));
    }

    private static int CountOf(List<WatchedReplica> all, Func<WatchedReplica, bool> counts)
    {
        int count = 0;
        foreach (WatchedReplica replica in all) count += counts(replica) ? 1 : 0;
        return count;
    }

    private static IEnumerable<LeaderSeries> Led(List<WatchedReplica> all)
    {
        foreach (WatchedReplica replica in all)
        {
            if (replica.Report.IsLeader) yield return Lead(replica.Report);
        }
    }

    private static LeaderSeries Lead(ReplicaReport report) => new(
        report.Name, report.Assignment.Leader, report.Assignment.Replicas, report.Assignment.Isr.Count,
        report.Log.LogStartOffset, report.HighWatermark);

    private readonly record struct WatchedReplica(ReplicaReport Report) : IMetricSubject<WatchedReplica>
    {
        public void Label(MetricsWriter writer, bool isFolded) => writer.LabelPartition(Report.Name.Topic, Report.Name.Partition, isFolded);

        public bool FoldsWith(WatchedReplica other) => other.Report.Name.Topic == Report.Name.Topic;
    }
}
