using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// A retry that is older than the five batches that producer state keeps. A client limits its requests in flight per connection, so it
/// sends new batches to a new leader while it still waits for the old one; or its batch times out while later ones succeed. The retry
/// succeeds, with its first offsets, only if the log holds that very batch and it is committed.
/// </summary>
internal sealed class LateRetry(
    Partition partition, int leaderEpoch, BatchIdentity batch, ProduceResponse.PartitionProduceResponse response)
{
    /// <summary>
    /// Null unless a batch that was refused as out of order may be such a retry. Before the first change of leader and the first failed
    /// commit no client can be that far behind, and the response is Kafka's.
    /// </summary>
    public static LateRetry? Of(
        Partition partition, int leaderEpoch, ReadOnlySpan<byte> records, ProduceResponse.PartitionProduceResponse response) =>
        (leaderEpoch > partition.FirstLeaderEpoch || partition.HasFailedAfterAppend)
        && BatchIdentity.Of(records) is { } batch && partition.Log.Producers.HasLaterBatch(batch)
            ? new LateRetry(partition, leaderEpoch, batch, response)
            : null;

    /// <summary>Corrects the response if the batch is in the log, and lets <paramref name="pending"/> wait for its commit.</summary>
    public async Task ResolveAsync(IDiskReads disk, WaitingProduce pending, int timeoutMs)
    {
        PartitionLog log = partition.Log;
        WrittenBatch? found;
        try
        {
            found = await disk.RunAsync(log.LogDirectory, () => log.Producers.FindInLog(batch)).WithoutHostPool();
        }
        catch (StorageException)
        {
            response.ErrorCode = ErrorCode.KafkaStorageError;
            return;
        }

        if (found is null && partition.Tier is { } tier && log.Tier.LocalStartOffset > log.LogStartOffset)
        {
            // The client must still be waiting when a store that is slow or down leaves it with Kafka's response.
            using CancellationTokenSource timeout = tier.Reads.StartSearchTimeout(timeoutMs / 2);
            found = await tier.Reads.FindBatchAsync(log, batch, timeout.Token).WithoutHostPool();
        }

        if (found is { } written)
        {
            response.ErrorCode = ErrorCode.None;
            response.BaseOffset = written.BaseOffset;
            response.LogAppendTimeMs = written.TimestampMs;
            pending.Add(partition, leaderEpoch, written.LastOffset + 1, response);
        }
        else if (partition.Report().Assignment.LeaderEpoch != leaderEpoch || partition.Log != log)
        {
            // The log may have been truncated or closed during the search.
            response.ErrorCode = ErrorCode.NotLeaderOrFollower;
        }
    }
}
