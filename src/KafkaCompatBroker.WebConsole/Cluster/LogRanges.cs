using KafkaCompatBroker.Client;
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
    private static readonly OffsetListing Listing = new() { TimeoutMs = ClusterLink.ChangeTimeoutMs };

    /// <summary>What consumers can read.</summary>
    public static async Task<Dictionary<TopicPartition, OffsetRange>> FindRangesAsync(this ClusterLink link, List<LedPartition> partitions)
    {
        Dictionary<TopicPartition, long>[] both = await Task.WhenAll(
            AskAsync(link, partitions, OffsetListing.Earliest), AskAsync(link, partitions, OffsetListing.Latest)).ConfigureAwait(false);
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
                .Select(led => link.TryAskAsync<ListOffsetsRequest, ListOffsetsResponse>(Request(led, time), led.Key)))
            .ConfigureAwait(false);
        return answers.OfType<ListOffsetsResponse>().SelectMany(OffsetListing.Offsets)
            .ToDictionary(static result => result.Partition, static result => result.Offset);
    }

    private static ListOffsetsRequest Request(IEnumerable<LedPartition> partitions, long time) =>
        Listing.Request(partitions.Select(static partition => new TopicPartition(partition.Topic, partition.Index)), time);
}
