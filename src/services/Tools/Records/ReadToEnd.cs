using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>
/// <c>consume --to-end</c>: where each partition ends. That is its high watermark at the start, so that the committed records behind an
/// open transaction are read too.
/// </summary>
/// <remarks>
/// If a key is updated during the read, compaction may remove its only record before that end. So a partition of a compacted topic that
/// had a gap is read on to its new end, where the newer value is.
/// </remarks>
internal sealed class ReadToEnd(ClusterClient client, RecordFetcher fetcher, SourceSettings settings)
{
    private readonly Dictionary<TopicPartition, long> _firstEnds = [];

    // The partitions that may be compacted, and whether they are known to be.
    private readonly Dictionary<TopicPartition, bool> _tables = [];

    // The ends that follow a record in the range of --until. With --last, a partition has several ends in turn.
    private readonly Dictionary<TopicPartition, long> _awaitedEnds = [];
    private HashSet<TopicPartition> _partitions = [];
    private long? _stalledSinceMs;

    /// <summary>Looks up the ends that are unknown, and moves those that compaction has made too early.</summary>
    /// <param name="partitions">All that existed at the start, also those of other members, which a rebalance may bring.</param>
    public void FindEnds(HashSet<TopicPartition> partitions)
    {
        if (settings.ReadsWhole && _partitions.Count == 0 && partitions.Count > 0)
        {
            Dictionary<string, bool> tables = FindTables([.. partitions.Select(static partition => partition.Topic).Distinct()]);
            foreach (TopicPartition partition in partitions)
            {
                if (tables.TryGetValue(partition.Topic, out bool isKnown)) _tables[partition] = isKnown;
            }
        }

        _partitions = partitions;
        foreach ((TopicPartition partition, long end) in Find(partitions.Where(each => !HasEnd(each)), committedOnly: false))
        {
            fetcher.Ends[partition] = _firstEnds[partition] = end;
        }

        // Only a record below the last stable offset can have replaced another, so no later transaction is awaited.
        IEnumerable<TopicPartition> thinned = fetcher.Gaps.Where(each => _tables.ContainsKey(each) && !fetcher.IsBeforeEnd(each));
        foreach ((TopicPartition partition, long end) in Find(thinned, committedOnly: true))
        {
            fetcher.Ends[partition] = Math.Max(fetcher.Ends[partition], end);
            fetcher.Gaps.Remove(partition);
            _tables[partition] = true;
        }
    }

    /// <summary>
    /// With --until: ends each partition that an open transaction holds back after its last record in the range, committed or not. The
    /// transaction is then awaited only if such a record lies in or behind it.
    /// </summary>
    public void SkipLaterTransactions()
    {
        if (settings.Fetch.UntilTimestampMs is null) return;
        List<TopicPartition> held =
            [.. fetcher.HeldSinceMs.Keys.Where(each => _awaitedEnds.GetValueOrDefault(each) != fetcher.Ends[each])];
        if (held is []) return;
        RecordFetcher ahead = new(
            client, settings.Fetch with { CommittedOnly = false, EndsAtLaterRecord = false, ResetTo = PartitionOffsets.Earliest });
        Dictionary<TopicPartition, long> ends = held.ToDictionary(static each => each, each => fetcher.Positions[each].Offset);
        foreach (TopicPartition partition in held)
        {
            ahead.Ends[partition] = fetcher.Ends[partition];
            ahead.Seek(partition, fetcher.Positions[partition]);
        }

        // After a poll without progress, the caller tries again until it gives up.
        while (held.FindAll(ahead.IsBeforeEnd) is [_, ..] unread)
        {
            ahead.Poll(waitMs: 100, Visit, unread);
            if (!ahead.HasAdvanced && !ahead.IsThrottled) return;
        }

        foreach (TopicPartition partition in held)
        {
            fetcher.EndAt(partition, ends[partition]);
            if (fetcher.IsBeforeEnd(partition)) _awaitedEnds[partition] = ends[partition];
        }

        bool Visit(TopicPartition partition, RecordBatchView batch, RecordView record)
        {
            if (!(record.TimestampMs < settings.SinceTimestampMs)) ends[partition] = record.Offset + 1;
            return true;
        }
    }

    public bool HasEnd(TopicPartition partition) => _firstEnds.ContainsKey(partition);

    /// <summary>A partition that is created later had no records at the start, and so is finished.</summary>
    public bool IsUnfinished(TopicPartition partition) => _partitions.Contains(partition)
        && (!fetcher.Positions.ContainsKey(partition) || fetcher.IsBeforeEnd(partition)
            || (fetcher.Gaps.Contains(partition) && _tables.ContainsKey(partition)));

    /// <summary>No fetch is sent from beyond the end, so no broker would say that the log has been truncated.</summary>
    public bool IsBeyondLog(TopicPartition partition, long offset) =>
        offset > _firstEnds[partition] && offset > PartitionOffsets.Find(client, [partition], PartitionOffsets.Latest)[partition];

    /// <summary>
    /// Whether a partition may be read beyond its first end. Once true, it stays so. If the user may not read the topic's properties, only
    /// a gap shows that.
    /// </summary>
    public bool MayPassEnd(TopicPartition partition) =>
        _tables.TryGetValue(partition, out bool isKnown) && (isKnown || fetcher.Gaps.Contains(partition));

    /// <summary>Notes the outcome of a poll, and returns whether none has made progress for default.api.timeout.ms.</summary>
    public bool HasStalled(long pollBeganMs, bool hasProgressed)
    {
        _stalledSinceMs = hasProgressed ? null : _stalledSinceMs ?? pollBeganMs;
        return _stalledSinceMs is { } sinceMs && Environment.TickCount64 - sinceMs >= client.Settings.ApiTimeoutMs;
    }

    private Dictionary<TopicPartition, long> Find(IEnumerable<TopicPartition> partitions, bool committedOnly) => PartitionOffsets.Find(
        client, fetcher.Available([.. partitions]).ToDictionary(static each => each, static _ => PartitionOffsets.Latest), committedOnly);

    /// <summary>The topics that are compacted, with true, and those whose properties the user may not read, with false.</summary>
    private Dictionary<string, bool> FindTables(string[] topics)
    {
        Dictionary<string, bool> tables = topics.ToDictionary(static topic => topic, static _ => false);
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
            else tables[result.ResourceName] = result.Configs is [{ Value.Length: > 0 }];
        }

        return tables;
    }
}
