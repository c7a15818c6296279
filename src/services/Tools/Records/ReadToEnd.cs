using System.IO.Hashing;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>
/// <c>consume --to-end</c>: where each partition ends. That is its high watermark at the start, so that the committed records behind an
/// open transaction are read too.
/// </summary>
/// <remarks>
/// If a key is updated during the read, compaction may remove its only record before that end. So a partition of a compacted topic that
/// had a gap is read on to its new end. Only keys that were not yet shown are delivered from there, because a pipe into the same topic
/// would otherwise get its own output.
/// </remarks>
internal sealed class ReadToEnd(ClusterClient client, RecordFetcher fetcher, SourceSettings settings)
{
    private readonly Dictionary<TopicPartition, long> _firstEnds = [];

    // The hashes of the keys that were delivered, for the partitions that may be compacted.
    private readonly Dictionary<TopicPartition, HashSet<ulong>> _shown = [];
    private HashSet<TopicPartition> _partitions = [];
    private long? _stalledSinceMs;

    /// <summary>Looks up the ends that are unknown, and moves those that compaction has made too early.</summary>
    /// <param name="partitions">All that existed at the start, also those of other members, which a rebalance may bring.</param>
    public void FindEnds(HashSet<TopicPartition> partitions)
    {
        if (settings.ReadsWhole && _partitions.Count == 0 && partitions.Count > 0)
        {
            HashSet<string> tables = FindTables([.. partitions.Select(static partition => partition.Topic).Distinct()]);
            foreach (TopicPartition partition in partitions.Where(partition => tables.Contains(partition.Topic))) _shown[partition] = [];
        }

        _partitions = partitions;
        foreach ((TopicPartition partition, long end) in Find(partitions.Where(each => !HasEnd(each)), committedOnly: false))
        {
            fetcher.Ends[partition] = _firstEnds[partition] = end;
        }

        // Only a record below the last stable offset can have replaced another, so no later transaction is awaited.
        IEnumerable<TopicPartition> thinned = fetcher.Gaps.Where(each => _shown.ContainsKey(each) && !fetcher.IsBeforeEnd(each));
        foreach ((TopicPartition partition, long end) in Find(thinned, committedOnly: true))
        {
            fetcher.Ends[partition] = Math.Max(fetcher.Ends[partition], end);
            fetcher.Gaps.Remove(partition);
        }
    }

    public bool HasEnd(TopicPartition partition) => _firstEnds.ContainsKey(partition);

    /// <summary>A partition that is created later had no records at the start, and so is finished.</summary>
    public bool IsUnfinished(TopicPartition partition) => _partitions.Contains(partition)
        && (!fetcher.Positions.ContainsKey(partition) || fetcher.IsBeforeEnd(partition)
            || (fetcher.Gaps.Contains(partition) && _shown.ContainsKey(partition)));

    /// <summary>No fetch is sent from beyond the end, so no broker would say that the log has been truncated.</summary>
    public bool IsBeyondLog(TopicPartition partition, long offset) =>
        offset > _firstEnds[partition] && offset > PartitionOffsets.Find(client, [partition], PartitionOffsets.Latest)[partition];

    /// <summary>Leaves out the records beyond the first end whose keys have been shown.</summary>
    public RecordVisitor Filter(RecordVisitor visit) => _shown.Count == 0 ? visit : (partition, batch, record) =>
    {
        if (!_shown.TryGetValue(partition, out HashSet<ulong>? keys)) return visit(partition, batch, record);
        bool isNew = record.HasKey && keys.Add(XxHash3.HashToUInt64(record.Key));
        return !(isNew || record.Offset < _firstEnds[partition]) || visit(partition, batch, record);
    };

    /// <summary>Notes the outcome of a poll, and returns whether none has made progress for default.api.timeout.ms.</summary>
    public bool HasStalled(long pollBeganMs, bool hasProgressed)
    {
        _stalledSinceMs = hasProgressed ? null : _stalledSinceMs ?? pollBeganMs;
        return _stalledSinceMs is { } sinceMs && Environment.TickCount64 - sinceMs >= client.Settings.ApiTimeoutMs;
    }

    private Dictionary<TopicPartition, long> Find(IEnumerable<TopicPartition> partitions, bool committedOnly) => PartitionOffsets.Find(
        client, fetcher.Available([.. partitions]).ToDictionary(static each => each, static _ => PartitionOffsets.Latest), committedOnly);

    /// <summary>The topics that are compacted, or whose properties the user may not read. The keys of the others need no memory.</summary>
    private HashSet<string> FindTables(string[] topics)
    {
        HashSet<string> tables = [.. topics];
        string[] readable =
        [
            .. client.Metadata("metadata", topics, withOperations: true).Topics
                .Where(static topic => topic.Allows(AclOperation.DescribeConfigs)).Select(static topic => topic.Name!),
        ];
        if (readable.Length == 0) return tables;
        var request = ConfigRequests.Describe(ConfigResourceType.Topic, readable, [TopicDefinitions.CleanupPolicy.Name]);
        foreach (var result in client.Call("describeConfigs", request).Results)
        {
            if (result.Configs is [{ Value: "delete" }]) tables.Remove(result.ResourceName);
        }

        return tables;
    }
}
