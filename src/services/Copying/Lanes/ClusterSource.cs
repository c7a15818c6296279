using System.Runtime.InteropServices;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>
/// Reads a cluster as a consumer does. Every fetch names the leader epoch at which the log was proven to be the same, so after any
/// election the broker refuses it, and the proof is repeated.
/// </summary>
/// <param name="cluster">The source.</param>
/// <param name="pace">Is told when the source throttles the copy.</param>
/// <param name="isEndless">Whether the copy follows the source, and so waits for records in a fetch session.</param>
public sealed class ClusterSource(ClusterAccess cluster, CopyPace pace, bool isEndless) : ILogSource
{
    private const int WaitMs = 500;
    private const int ThrottleMsMax = 30_000;

    // A busy broker may respond without records too, and a gap that is closed by mistake would lose them.
    private const int GapAttempts = 10;

    // Without a session every request names all its partitions, and few of them get room in a response.
    private const int PartitionsPerFetch = 1_000;

    public int Lanes { get; } = cluster.ListBrokers().Length;

    public Dictionary<PartitionCopy, SourceLog> Locate(IReadOnlyList<PartitionCopy> copies)
    {
        Dictionary<TopicPartition, LedPartition> leaders = cluster.FindLeaders(copies.Select(static copy => copy.Topic.Name));
        LedPartition[] led = [.. copies.Select(copy => leaders.GetValueOrDefault(copy.Key)).OfType<LedPartition>().Distinct()];
        Dictionary<TopicPartition, ListedOffset> starts = cluster.ListOffsets(led, OffsetListing.Earliest);
        Dictionary<TopicPartition, ListedOffset> ends = cluster.ListOffsets(led, OffsetListing.Latest);
        Dictionary<PartitionCopy, SourceLog> found = [];
        foreach (PartitionCopy copy in copies)
        {
            if (!leaders.TryGetValue(copy.Key, out LedPartition? leader))
            {
                copy.Interrupt($"At {cluster.Name} the partition has no leader, or no longer exists.");
                continue;
            }

            ListedOffset start = starts[copy.Key];
            ListedOffset end = ends[copy.Key];
            ErrorCode error = start.Error != ErrorCode.None ? start.Error : end.Error;
            Uuid id = leader.TopicId;
            bool isSameTopic = copy.Topic.Id == Uuid.Zero || copy.Topic.Id == id;
            if (!isSameTopic) copy.Fail(new("The source's topic was deleted and created again."));
            else if (error != ErrorCode.None) copy.Refuse(cluster, error, null, $"DESCRIBE on the topic {copy.Topic.Name}");
            else if (start.Offset < 0 || start.Offset > end.Offset) copy.Interrupt("The source names a start that lies after its end.");
            else found[copy] = new(leader.Leader, new(start.Offset, end.Offset)) { LeaderEpoch = leader.LeaderEpoch, TopicId = id };
        }

        return found;
    }

    public LaneReader OpenLane(int lane, int bytesMax)
    {
        FetchSeries series = new(lane, Math.Min(bytesMax, FetchSize.BytesMin), WaitMs, usesSession: isEndless);
        return (copies, frame) =>
        {
            PartitionCopy[] asked = [.. isEndless ? copies : copies.Take(PartitionsPerFetch)];
            long beganMs = Environment.TickCount64;
            (int limit, long bytes) = (series.BytesMax, 0);
            Dictionary<PartitionCopy, Fetched> fetched;
            try
            {
                fetched = Fetch(series, asked, bytesMax, frame);
                bytes = fetched.Values.Sum(static each => (long)each.Batches.Length);
            }
            finally
            {
                series.BytesMax = FetchSize.Next(limit, bytes, Environment.TickCount64 - beganMs, bytesMax);
            }

            if (bytes < limit / 2) LookForGap(asked, fetched, limit);
            return fetched;
        };
    }

    private static LedPartition LeaderOf(PartitionCopy copy) =>
        new(copy.Topic.Name, copy.Source.TopicId, copy.Index, copy.Source.Lane, copy.Source.LeaderEpoch);

    /// <summary>
    /// Compaction can remove the last batches of a log. A partition also gets nothing when a response is full, so one that is behind and
    /// got nothing is asked alone. Other logs have no such gaps, but get nothing while their remote segment is being read.
    /// </summary>
    private void LookForGap(PartitionCopy[] asked, Dictionary<PartitionCopy, Fetched> fetched, int bytesMax)
    {
        PartitionCopy? copy = Array.Find(asked, each => each.IsOpen && each.Cursor.FetchOffset < each.Source.Range.End
            && fetched.GetValueOrDefault(each).Batches.IsEmpty && TopicProperties.IsCompacted(each.Topic.Properties));
        if (copy is null) return;
        FetchSeries series = new(copy.Source.Lane, bytesMax, WaitMs);
        for (int attempt = 1; attempt <= GapAttempts; attempt++)
        {
            if (!Fetch(series, [copy], bytesMax, null).TryGetValue(copy, out Fetched alone)) return;
            bool isGap = alone.Batches.IsEmpty && alone.Range.End > copy.Cursor.FetchOffset;
            fetched[copy] = alone with { IsGapToEnd = isGap && attempt == GapAttempts };
            if (!isGap) return;
        }
    }

    private Dictionary<PartitionCopy, Fetched> Fetch(FetchSeries series, PartitionCopy[] copies, int bytesMax, PooledFrame? frame)
    {
        PartitionFetch[] fetches =
            copies.ToArray(copy => new PartitionFetch(LeaderOf(copy), copy.Cursor.FetchOffset, copy.Cursor.FetchBytes(bytesMax)));
        FetchResults results = cluster.Partitions.FetchAsync(series, fetches, frame).GetAwaiter().GetResult();
        if (results.Error != ErrorCode.None) throw new CommandFailure($"At {cluster.Name}: {results.Error.Text()}");
        Dictionary<PartitionCopy, Fetched> fetched = [];
        foreach (PartitionCopy copy in copies)
        {
            if (!results.Partitions.TryGetValue(copy.Key, out FetchResponse.PartitionData? data)) continue;
            Memory<byte> batches = MemoryMarshal.AsMemory(data.Records.GetValueOrDefault());

            // A broker has no other code for a tiered store that has failed, which may soon work again.
            if (data.ErrorCode == ErrorCode.UnknownServerError) copy.Interrupt(cluster.Explain(data.ErrorCode, null, ""));
            else if (data.ErrorCode != ErrorCode.None) copy.Refuse(cluster, data.ErrorCode, null, $"READ on the topic {copy.Topic.Name}");
            else fetched[copy] = new(batches, new(data.LogStartOffset, data.HighWatermark));
        }

        if (results.ThrottleMs > 0) pace.WaitForQuota(Math.Min(results.ThrottleMs, ThrottleMsMax));
        return fetched;
    }
}
