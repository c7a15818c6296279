using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>
/// A replica that has withdrawn because its disk is full does not fetch, so it would never learn that the records which fill the disk were
/// deleted. While there are such replicas, this class requests the log start offsets from their leaders.
/// </summary>
internal sealed class WithdrawnLogStarts(PartitionHost host, IBrokerConnections peers, TimeProvider time)
{
    private readonly PartitionClient _client = new(peers, TimeSpan.FromSeconds(5));

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    private TopicIdPartition[] Full => host.Withdrawals.WithFault(ReplicaFaults.DiskFull);

    /// <summary>The requests start with a fault, and end when no replica lacks space.</summary>
    public void AddTo(DiskFaultDriver driver) => driver.RepeatAfterFaults(() => Full.Length > 0, RunRoundAsync, Interval);

    private async Task<TimeSpan> RunRoundAsync(CancellationToken token)
    {
        await DeleteRemovedRecordsAsync([.. Full.Select(Find).OfType<Withdrawn>()]).WithoutHostPool();
        return Interval;
    }

    private Withdrawn? Find(TopicIdPartition id)
    {
        host.Find(id.TopicId, id.Partition, out Partition? partition);
        PartitionImage? placement = host.Image.Topic(id.TopicId)?.Partition(id.Partition);
        return partition is { IsWithdrawn: true } && placement is { Leader: >= 0 } && placement.Leader != host.BrokerId
            ? new Withdrawn(partition, placement.Leader, placement.LeaderEpoch) : null;
    }

    private async Task DeleteRemovedRecordsAsync(Withdrawn[] replicas)
    {
        OffsetListing listing = new() { ReplicaId = host.BrokerId };
        LedPartition[] led = replicas.ToArray(static replica => new LedPartition(
            replica.Partition.Name.Topic, replica.Partition.TopicId, replica.Partition.Name.Partition,
            replica.Leader, replica.LeaderEpoch));

        // The order matters: an end offset that is not above the start offset read before it proves that the leader's log was empty.
        Dictionary<TopicPartition, long> starts = await _client.FindOffsetsAsync(led, OffsetListing.Earliest, listing).WithoutHostPool();
        Dictionary<TopicPartition, long> ends = await _client.FindOffsetsAsync(led, OffsetListing.Latest, listing).WithoutHostPool();
        foreach ((Partition partition, _, int leaderEpoch) in replicas)
        {
            long start = starts.GetValueOrDefault(partition.Name, -1);
            long end = ends.GetValueOrDefault(partition.Name, -1);
            if (start < 0 || end < 0) continue;
            try
            {
                partition.ChangeAsFollower(
                    leaderEpoch, (log, own) => own.IsWithdrawn ? DeleteBefore(log, start, end) : ErrorCode.None, partition, leader: null);
            }
            catch (Exception cause) when (cause is IOException or ObjectDisposedException)
            {
                // The next round retries.
            }
        }
    }

    // Above its own high watermark the replica may diverge from the leader or hold committed records, so that part is left for the next
    // fetch.
    private ErrorCode DeleteBefore(PartitionLog log, long leaderStart, long leaderEnd)
    {
        if (leaderStart <= log.LogStartOffset) return ErrorCode.None;
        if (leaderStart >= Math.Min(log.LogEndOffset, leaderEnd))
        {
            log.TruncateFullyAndStartAt(leaderStart, time.GetUtcNow().ToUnixTimeMilliseconds());
        }
        else
        {
            log.AdvanceLogStartOffset(Math.Min(leaderStart, log.HighWatermark));
        }

        return ErrorCode.None;
    }

    private sealed record Withdrawn(Partition Partition, int Leader, int LeaderEpoch);
}
