using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// A replica that has withdrawn because its disk is full does not fetch, so it would never learn that the records which fill the disk were
/// deleted. While there are such replicas, this class requests the log start offsets from their leaders.
/// </summary>
internal sealed class WithdrawnLogStarts(PartitionHost host, PeerConnections peers, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private bool _isRunning;
    private bool _isStopped;

    /// <summary>Starts the requests unless they are running. They end when no replica lacks space.</summary>
    public void Start()
    {
        lock (_lock)
        {
            if (_isRunning) return;
            _isRunning = true;
        }

        _ = RunAsync();
    }

    public void Dispose()
    {
        lock (_lock) _isStopped = true;
        peers.Dispose();
    }

    private async Task RunAsync()
    {
        while (true)
        {
            await Task.Delay(Interval, time).WithoutHostPool();
            TopicIdPartition[] full;
            lock (_lock)
            {
                full = _isStopped ? [] : host.Withdrawals.WithFault(ReplicaFaults.DiskFull);
                _isRunning = full.Length > 0;
                if (!_isRunning) return;
            }

            foreach (var alike in full.Select(Find).OfType<Withdrawn>().GroupBy(static replica => (replica.Leader, replica.LeaderEpoch)))
            {
                await FollowAsync(alike.Key.Leader, [.. alike]).WithoutHostPool();
            }
        }
    }

    private Withdrawn? Find(TopicIdPartition id)
    {
        host.Find(id.TopicId, id.Partition, out Partition? partition);
        PartitionImage? placement = host.Image.Topic(id.TopicId)?.Partition(id.Partition);
        return partition is { IsWithdrawn: true } && placement is { Leader: >= 0 } && placement.Leader != host.BrokerId
            ? new Withdrawn(partition, placement.Leader, placement.LeaderEpoch) : null;
    }

    private async Task FollowAsync(int leader, Withdrawn[] replicas)
    {
        try
        {
            // The order matters: an end offset that is not above the start offset read before it proves that the leader's log was empty.
            Dictionary<TopicPartition, long> starts = await ListAsync(leader, replicas, OffsetListing.Earliest).WithoutHostPool();
            Dictionary<TopicPartition, long> ends = await ListAsync(leader, replicas, OffsetListing.Latest).WithoutHostPool();
            foreach ((Partition partition, _, int leaderEpoch) in replicas)
            {
                if (starts.TryGetValue(partition.Name, out long start) && ends.TryGetValue(partition.Name, out long end))
                {
                    partition.Follow(leaderEpoch, log => partition.IsWithdrawn ? DeleteBefore(log, start, end) : ErrorCode.None);
                }
            }
        }
        catch (Exception cause) when (cause is IOException or TimeoutException or WireFormatException or ObjectDisposedException)
        {
            // The next round retries.
        }
    }

    private async Task<Dictionary<TopicPartition, long>> ListAsync(int leader, Withdrawn[] replicas, long timestamp)
    {
        ListOffsetsRequest request = new OffsetListing { ReplicaId = host.BrokerId, LeaderEpoch = replicas[0].LeaderEpoch }
            .Request(replicas.Select(static replica => replica.Partition.Name), timestamp);
        ListOffsetsResponse response =
            await peers.CallAsync<ListOffsetsRequest, ListOffsetsResponse>(leader, request, RequestTimeout).WithoutHostPool();
        return OffsetListing.Offsets(response).Where(static listed => listed.Offset >= 0).DistinctBy(static listed => listed.Partition)
            .ToDictionary(static listed => listed.Partition, static listed => listed.Offset);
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
