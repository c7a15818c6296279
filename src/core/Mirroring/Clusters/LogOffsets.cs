using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>Lists the offsets of partitions, and remembers why some could not be listed.</summary>
/// <param name="report">Has the clock.</param>
/// <param name="timeoutMs">How long a partition may be without a leader.</param>
internal sealed class LogOffsets(ICluster cluster, CopyReport report, int timeoutMs)
{
    private const int PauseMs = 100;

    public Dictionary<TopicPartition, string> Unreadable { get; } = [];

    /// <summary>The partitions that are or become <see cref="Unreadable"/> are left out.</summary>
    public Dictionary<TopicPartition, long> List(IEnumerable<TopicPartition> partitions, OffsetKind kind)
    {
        Dictionary<TopicPartition, long> found = [];
        List<TopicPartition> missing = [.. partitions.Except(Unreadable.Keys)];
        for (long deadlineMs = report.NowMs + timeoutMs; missing.Count > 0;)
        {
            foreach ((TopicPartition partition, (long offset, ErrorCode error)) in cluster.Topics.ListOffsets(missing, kind))
            {
                if (error == ErrorCode.None && offset >= 0) found[partition] = offset;
                else if (!error.IsRetriable() || report.NowMs >= deadlineMs) Unreadable[partition] = Explain(partition, error);
            }

            missing.RemoveAll(partition => found.ContainsKey(partition) || Unreadable.ContainsKey(partition));
            if (missing.Count > 0) report.Pause(PauseMs);
        }

        return found;
    }

    /// <summary>The partitions that have an open transaction below their ends, each with its first offset.</summary>
    public Dictionary<TopicPartition, long> FindUnstable(IReadOnlyDictionary<TopicPartition, long> ends) =>
        List(ends.Keys, OffsetKind.LastStable).Where(stable => stable.Value < ends[stable.Key]).ToDictionary();

    private string Explain(TopicPartition partition, ErrorCode error) =>
        cluster.Explain(error, null, $"DESCRIBE on the topic {partition.Topic}");
}
