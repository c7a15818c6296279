using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>Skips transaction markers and aborted batches by their headers. It may wait for the disk.</summary>
internal static class UnreadScan
{
    // The aborted transactions are looked up for so many offsets at once.
    private const int WindowOffsets = 1_000;

    /// <summary>The first offset with a record to read, and its batch. Without a batch it is the end, or where the scan stopped.</summary>
    /// <param name="readsLeft">Counts down with each header.</param>
    /// <exception cref="IOException">The log cannot be read now.</exception>
    public static (long Offset, RecordBatchHead? Batch) Run(PartitionLog log, long offset, long end, ref int readsLeft)
    {
        IReadOnlyList<AbortedTransaction> aborted = [];
        for (long windowEnd = -1; offset < end && readsLeft > 0;)
        {
            readsLeft--;
            if (ReadHead(log, offset, end, out bool isAtEnd) is not { } batch) return (isAtEnd ? end : offset, null);
            offset = Math.Max(offset, batch.BaseOffset);
            if (batch is { HasRecords: true, TransactionProducerId: >= 0 } && offset >= windowEnd)
            {
                windowEnd = offset + Math.Min(WindowOffsets, end - offset);
                aborted = log.AbortedTransactions(offset, windowEnd);
            }

            if (batch.HasRecords && !IsIn(aborted, batch)) return (offset, batch);
            offset = Math.Max(offset + 1, batch.NextOffset);
        }

        return (offset, null);
    }

    private static bool IsIn(IReadOnlyList<AbortedTransaction> aborted, RecordBatchHead batch) => aborted.Any(transaction =>
        transaction.ProducerId == batch.TransactionProducerId
        && transaction.FirstOffset < batch.NextOffset && batch.BaseOffset <= transaction.LastOffset);

    private static RecordBatchHead? ReadHead(PartitionLog log, long offset, long end, out bool isAtEnd)
    {
        LogSlice slice = log.Read(offset, RecordBatchHead.BytesMax, end, atLeastOneBatch: true, isToSend: true);
        try
        {
            isAtEnd = slice is { Status: ReadStatus.Ok, Length: 0 };
            if (slice.File is not { } file) return RecordBatchHead.Read(slice.Memory.Span);
            Span<byte> head = stackalloc byte[RecordBatchHead.BytesMax];
            return RecordBatchHead.Read(head[..RandomAccess.Read(file, head, slice.Position)]);
        }
        finally
        {
            slice.Lease.Dispose();
        }
    }
}
