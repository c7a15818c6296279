using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Finds the placeholders that stand for records which were damaged beyond repair.</summary>
internal static class LostRecords
{
    /// <summary>Whether one <see cref="LostBatch"/> of a log covers the offsets from one to before another.</summary>
    public static bool HasLost(this PartitionLog log, long firstOffset, long nextOffset)
    {
        LogSlice own = log.Read(firstOffset, 1, log.LogEndOffset, atLeastOneBatch: true);
        using var lease = own.Lease;
        return own.Status == ReadStatus.Ok && RecordBatchView.TryRead(own.Memory.Span, out var batch) == RecordBatchStatus.Ok
            && LostBatch.Is(batch) && batch.BaseOffset <= firstOffset && batch.NextOffset >= nextOffset;
    }
}
