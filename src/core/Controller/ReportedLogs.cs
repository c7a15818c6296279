using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.ReportReplicasRequest;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// What brokers have reported of their logs of partitions without a leader. This state is not in the metadata log: brokers repeat their
/// reports until there is a leader, and no log changes meanwhile.
/// </summary>
/// <param name="timeoutMs">How long a live broker may stay silent about a partition that others report.</param>
internal sealed class ReportedLogs(int timeoutMs)
{
    private readonly Dictionary<TopicIdPartition, Reports> _partitions = [];

    public void Forget() => _partitions.Clear();

    /// <summary>Forgets the partitions that have got a leader or were deleted.</summary>
    public void ForgetOutdated(MetadataImage image)
    {
        foreach ((TopicIdPartition id, Reports reports) in _partitions)
        {
            if (image.Topic(id.TopicId)?.Partition(id.Partition)?.LeaderEpoch != reports.LeaderEpoch) _partitions.Remove(id);
        }
    }

    /// <summary>Adds a report of the partition's current leader epoch.</summary>
    public void Add(MetadataImage image, PartitionImage partition, BrokerImage broker, LogData log, long nowMs)
    {
        TopicIdPartition id = new(log.TopicId, log.PartitionIndex);
        if (!_partitions.TryGetValue(id, out Reports? reports)) _partitions[id] = reports = new Reports(log.LeaderEpoch);
        reports.Logs[broker.Epoch] = log;
        reports.LatestMs = nowMs;
        foreach (int replica in partition.Replicas)
        {
            if (!image.Brokers.TryGetValue(replica, out BrokerImage? other)) continue;
            if (other.IsActive) reports.LiveSinceMs.TryAdd(other.Epoch, nowMs);
            else reports.LiveSinceMs.Remove(other.Epoch);
        }
    }

    /// <summary>The report of this incarnation of a broker; null if there is none.</summary>
    public LogData? Find(TopicIdPartition id, int leaderEpoch, BrokerImage broker) =>
        Current(id, leaderEpoch)?.Logs.GetValueOrDefault(broker.Epoch);

    /// <summary>Whether a broker has been live for longer than its report should take.</summary>
    public bool IsOverdue(TopicIdPartition id, int leaderEpoch, BrokerImage broker) =>
        Current(id, leaderEpoch) is { } reports && reports.LiveSinceMs.TryGetValue(broker.Epoch, out long sinceMs)
        && reports.LatestMs - sinceMs >= timeoutMs;

    private Reports? Current(TopicIdPartition id, int leaderEpoch) =>
        _partitions.TryGetValue(id, out Reports? reports) && reports.LeaderEpoch == leaderEpoch ? reports : null;

    /// <summary>By broker epoch, which is an offset of the metadata log and so names one incarnation of one broker.</summary>
    private sealed class Reports(int leaderEpoch)
    {
        public int LeaderEpoch => leaderEpoch;

        public long LatestMs { get; set; }

        public Dictionary<long, LogData> Logs { get; } = [];

        public Dictionary<long, long> LiveSinceMs { get; } = [];
    }
}
