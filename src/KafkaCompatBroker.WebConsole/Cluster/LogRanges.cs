using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Offsets from the first up to, and without, the second.</summary>
internal sealed record OffsetRange(long Start, long End)
{
    public long Count => End - Start;

    public long Clamp(long offset) => Math.Clamp(offset, Start, End);
}

/// <summary>Asks all leaders at once for offsets. A partition whose leader does not tell is left out.</summary>
internal static class LogRanges
{
    private const long Latest = -1;
    private const long Earliest = -2;

    /// <summary>What consumers can read.</summary>
    public static async Task<Dictionary<TopicPartition, OffsetRange>> FindRangesAsync(this ClusterLink link, List<LedPartition> partitions)
    {
        Dictionary<TopicPartition, long>[] both =
            await Task.WhenAll(AskAsync(link, partitions, Earliest), AskAsync(link, partitions, Latest)).ConfigureAwait(false);
        return both[1].Where(end => both[0].ContainsKey(end.Key))
            .ToDictionary(static end => end.Key, end => new OffsetRange(Math.Min(both[0][end.Key], end.Value), end.Value));
    }

    /// <summary>The same from the first record that is not older than a time; an empty range at the end when all are older.</summary>
    public static async Task<Dictionary<TopicPartition, OffsetRange>> FindRangesAsync(
        this ClusterLink link, List<LedPartition> partitions, long sinceMs)
    {
        Dictionary<TopicPartition, OffsetRange> ranges = await link.FindRangesAsync(partitions).ConfigureAwait(false);
        Dictionary<TopicPartition, long> firsts = await AskAsync(link, partitions, Math.Max(0, sinceMs)).ConfigureAwait(false);
        return ranges.Where(one => firsts.ContainsKey(one.Key)).ToDictionary(
            static one => one.Key,
            one => one.Value with { Start = firsts[one.Key] < 0 ? one.Value.End : one.Value.Clamp(firsts[one.Key]) });
    }

    private static async Task<Dictionary<TopicPartition, long>> AskAsync(ClusterLink link, List<LedPartition> partitions, long time)
    {
        ListOffsetsResponse?[] answers = await Task.WhenAll(
            partitions.Where(static one => one.Leader >= 0).GroupBy(static one => one.Leader)
                .Select(led => link.TryAskAsync<ListOffsetsRequest, ListOffsetsResponse>(Question(led, time), led.Key)))
            .ConfigureAwait(false);
        return new(
            from topic in answers.SelectMany(static answer => answer?.Topics ?? [])
            from one in topic.Partitions
            where one.ErrorCode == ErrorCode.None
            select KeyValuePair.Create(new TopicPartition(topic.Name, one.PartitionIndex), one.Offset));
    }

    private static ListOffsetsRequest Question(IEnumerable<LedPartition> partitions, long time) => new()
    {
        ReplicaId = -1,
        TimeoutMs = ClusterLink.ChangeTimeoutMs,
        Topics =
        [
            .. partitions.GroupBy(
                static one => one.Topic,
                one => new ListOffsetsRequest.ListOffsetsPartition { PartitionIndex = one.Index, Timestamp = time },
                static (topic, asked) => new ListOffsetsRequest.ListOffsetsTopic { Name = topic, Partitions = [.. asked] }),
        ],
    };
}
