using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>
/// Only the default retention keeps records that were already too old when they were written. So a longer one can delete records too.
/// </summary>
internal static class LateRecords
{
    private const string RetentionMs = "retention.ms";
    private const long DefaultMs = 604_800_000;

    /// <summary>The topics that leave the default for a longer retention, and may have records that are older than that.</summary>
    public static HashSet<string> FindTopics(ClusterClient client, ClusterFile file, ClusterState state, long wallClockMs)
    {
        Dictionary<TopicPartition, long> sinceMs = new(
            from wanted in file.Topics
            let existing = state.Topics.GetValueOrDefault(wanted.Name)
            let inherited = existing?.Inherited.GetValueOrDefault(RetentionMs)
            where inherited is not null && RetentionChange.LimitOf(existing.Own.GetValueOrDefault(RetentionMs, inherited)) == DefaultMs
            let nextMs = RetentionChange.LimitOf(wanted.Properties.TryGetValue(RetentionMs, out var set) ? set.Value : inherited)
            where nextMs > DefaultMs && nextMs < wallClockMs
            from index in Enumerable.Range(0, existing.Partitions)
            select KeyValuePair.Create(new TopicPartition(wanted.Name, index), wallClockMs - nextMs));
        HashSet<string> topics = [];
        var kept = Find(sinceMs);
        var starts = Find(kept.Keys.ToDictionary(static each => each, static _ => PartitionOffsets.Earliest));
        var ends = Find(kept.Keys.Where(each => kept[each] < 0).ToDictionary(static each => each, static _ => PartitionOffsets.Latest));
        topics.UnionWith(from log in starts where ends.GetValueOrDefault(log.Key, kept[log.Key]) > log.Value select log.Key.Topic);
        return topics;

        Dictionary<TopicPartition, long> Find(Dictionary<TopicPartition, long> times) =>
            PartitionOffsets.Find(client, times, skipped: (partition, _) => topics.Add(partition.Topic));
    }
}
