using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Reading;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>Completes a read that has found its records to be in the remote store.</summary>
internal static class RemoteFetch
{
    /// <summary>
    /// Returns the read with its records or an error. After a cancellation it has neither. Records that were read ahead are copied and
    /// checked on the calling thread, which should therefore not be one that serves sockets.
    /// </summary>
    public static async Task<FetchRead> ReadAsync(
        FetchRead read, ReadLimit limit, ReadBudget budget, bool isAdmitted, CancellationToken cancellation)
    {
        Partition partition = read.Partition!;
        bool isCommitted = limit == ReadLimit.LastStableOffset;
        long endOffset = isCommitted ? read.LastStableOffset : read.HighWatermark;
        RemoteRange range = new(read.Requested.FetchOffset, endOffset, budget.BytesMax, budget.NeedsBatch) { IsAdmitted = isAdmitted };
        RemoteRead remote = await partition.Tier!.Reads.ReadAsync(partition.Log, range, isCommitted, cancellation).WithoutHostPool();
        if (remote.Error != ErrorCode.None)
        {
            read.Clear();
            read.Error = remote.Error;
            return read;
        }

        read.Records = remote.Records;
        read.Lease = remote;
        read.AvailableBytes = remote.Records.Length;
        read.IsCold = read.IsRemote = false;
        if (isCommitted)
        {
            read.AbortedTransactions = remote.AbortedTransactions.ToArray(static aborted =>
                new FetchResponse.AbortedTransaction { ProducerId = aborted.ProducerId, FirstOffset = aborted.FirstOffset });
        }

        return read;
    }
}
