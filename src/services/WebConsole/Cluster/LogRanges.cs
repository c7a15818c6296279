using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>A range of offsets; the end is exclusive.</summary>
internal sealed record OffsetRange(long Start, long End)
{
    public long Count => End - Start;

    public static OffsetRange Between(long one, long other) => new(Math.Min(one, other), Math.Max(one, other));

    public long Clamp(long offset) => Math.Clamp(offset, Start, End);
}

/// <summary>Sends ListOffsets to all leaders at once. A partition whose leader does not respond is left out.</summary>
internal static class LogRanges
{
    private static readonly OffsetListing Listing = new() { TimeoutMs = ClusterLink.ChangeTimeoutMs };

    /// <summary>What consumers can read.</summary>
    public static async Task<Dictionary<TopicPartition, OffsetRange>> FindRangesAsync(this ClusterLink link, List<LedPartition> partitions)
    {
        Dictionary<TopicPartition, long>[] both = await Task.WhenAll(
            SendAsync(link, partitions, OffsetListing.Earliest), SendAsync(link, partitions, OffsetListing.Latest)).WithoutHostPool();
        return both[1].Where(end => both[0].ContainsKey(end.Key))
            .ToDictionary(static end => end.Key, end => new OffsetRange(Math.Min(both[0][end.Key], end.Value), end.Value));
    }

    /// <summary>The same from the first record that is not older than a time; an empty range at the end when all are older.</summary>
    public static async Task<Dictionary<TopicPartition, OffsetRange>> FindRangesAsync(
        this ClusterLink link, List<LedPartition> partitions, long sinceMs)
    {
        Dictionary<TopicPartition, OffsetRange> ranges = await link.FindRangesAsync(partitions).WithoutHostPool();
        Dictionary<TopicPartition, long> firsts = await SendAsync(link, partitions, Math.Max(0, sinceMs)).WithoutHostPool();
        return ranges.Where(range => firsts.ContainsKey(range.Key)).ToDictionary(
            static range => range.Key,
            range => range.Value with { Start = firsts[range.Key] < 0 ? range.Value.End : range.Value.Clamp(firsts[range.Key]) });
    }

    /// <summary>What is left to read from some offsets on. Leaders that run Apache Kafka are left out.</summary>
    public static Task<Dictionary<ReadPosition, Unread>> FindUnreadAsync(
        this ClusterLink link, MetadataImage image, IEnumerable<ReadPosition> positions) => UnreadLookup.FindAsync(
        positions, name => LedPartition.Find(image, name) is { } led && image.IsOwnBroker(led.Leader) ? led.Leader : -1,
        link.TrySendAsync);

    /// <summary>The offsets for a timestamp, which may be one of the special values.</summary>
    public static Task<Dictionary<TopicPartition, long>> SendAsync(ClusterLink link, List<LedPartition> partitions, long time) =>
        link.OptionalBrokers.FindOffsetsAsync(partitions, time, Listing);
}
