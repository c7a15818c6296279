using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>Looks up offsets by timestamp at the partition leaders (ListOffsets).</summary>
public static class PartitionOffsets
{
    /// <summary>Special timestamps for the end and the start of the log.</summary>
    public const long Latest = OffsetListing.Latest;
    public const long Earliest = OffsetListing.Earliest;

    private const short MaxTimestampVersion = 7;
    private const string CallName = "listOffsets(api=LIST_OFFSETS)";

    /// <summary>For each partition, the offset of the first record at or after its timestamp; -1 when there is none.</summary>
    /// <param name="client">The client that sends the requests.</param>
    /// <param name="times">For each partition, ms since the epoch or a special negative timestamp.</param>
    /// <param name="committedOnly">Whether the end of the log is the last stable offset.</param>
    /// <param name="skipped">Called for each partition that fails; when null, the error is thrown.</param>
    public static Dictionary<TopicPartition, long> Find(
        ClusterClient client, IReadOnlyDictionary<TopicPartition, long> times, bool committedOnly = false,
        Action<TopicPartition, ServerErrorException>? skipped = null)
    {
        Dictionary<TopicPartition, long> found = [];
        HashSet<TopicPartition> failed = [];
        client.Retry(CallName, () =>
        {
            List<TopicPartition> missing = [.. times.Keys.Where(partition => !found.ContainsKey(partition) && !failed.Contains(partition))];
            if (missing.Count == 0) return true;
            foreach (IGrouping<int, TopicPartition> group in ByLeader(client, missing, failed, skipped))
            {
                ListAtLeader(client, group, times, committedOnly, found, failed, skipped);
            }

            return true;
        });
        return found;
    }

    /// <summary>Looks up the same timestamp in all partitions.</summary>
    public static Dictionary<TopicPartition, long> Find(ClusterClient client, IEnumerable<TopicPartition> partitions, long time) =>
        Find(client, partitions.ToDictionary(static partition => partition, _ => time));

    private static List<IGrouping<int, TopicPartition>> ByLeader(
        ClusterClient client, List<TopicPartition> partitions, HashSet<TopicPartition> failed,
        Action<TopicPartition, ServerErrorException>? skipped)
    {
        MetadataResponse metadata = client.Metadata(CallName, partitions.Select(static partition => partition.Topic).Distinct());
        Dictionary<TopicPartition, LedPartition> leaders = LedPartition.ByName(metadata);
        Dictionary<string, ErrorCode> errors = [];
        foreach (MetadataResponse.MetadataResponseTopic topic in metadata.Topics) errors[topic.Name!] = topic.ErrorCode;
        foreach (TopicPartition topicPartition in partitions)
        {
            ErrorCode error = errors.GetValueOrDefault(topicPartition.Topic);
            if (error == ErrorCode.None && !leaders.ContainsKey(topicPartition)) error = ErrorCode.UnknownTopicOrPartition;
            if (error == ErrorCode.None && leaders[topicPartition].Leader < 0) error = ErrorCode.LeaderNotAvailable;
            if (error != ErrorCode.None) Fail(topicPartition, new ServerErrorException(error), failed, skipped);
        }

        return partitions.Where(partition => !failed.Contains(partition)).GroupBy(partition => leaders[partition].Leader).ToList();
    }

    private static void ListAtLeader(
        ClusterClient client, IGrouping<int, TopicPartition> group, IReadOnlyDictionary<TopicPartition, long> times, bool committedOnly,
        Dictionary<TopicPartition, long> found, HashSet<TopicPartition> failed, Action<TopicPartition, ServerErrorException>? skipped)
    {
        ListOffsetsRequest request = new OffsetListing { IsReadCommitted = committedOnly, TimeoutMs = client.Settings.RequestTimeoutMs }
            .Request(group, partition => times[partition]);
        ServerConnection leader = client.Broker(group.Key);
        if (group.Any(partition => times[partition] < Earliest) && leader.VersionOf(ApiKey.ListOffsets) < MaxTimestampVersion)
        {
            throw new ServerErrorException(ErrorCode.UnsupportedVersion);
        }

        foreach (ListedOffset result in OffsetListing.Results(leader.Call(request)))
        {
            // A leader may learn of a new topic later than the broker that named it as the leader.
            if (result.Error == ErrorCode.UnknownTopicOrPartition) throw new ServerErrorException(ErrorCode.NotLeaderOrFollower);
            if (result.Error == ErrorCode.None) found[result.Partition] = result.Offset;
            else Fail(result.Partition, new ServerErrorException(result.Error), failed, skipped);
        }
    }

    private static void Fail(
        TopicPartition one, ServerErrorException error, HashSet<TopicPartition> failed,
            Action<TopicPartition, ServerErrorException>? skipped)
    {
        // Leadership errors are thrown so that the enclosing retry loop retries them; only other errors skip the partition.
        if (skipped is null || error.Code is ErrorCode.NotLeaderOrFollower or ErrorCode.OffsetNotAvailable) throw error;
        failed.Add(one);
        skipped(one, error);
    }
}
