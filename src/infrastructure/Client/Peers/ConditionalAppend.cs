using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// A Produce request that succeeds only if the log ends at a given offset. It lets several nodes decide on the same log without electing
/// a writer. The request has a reserved client id, and the offset is in the batch's base offset. Apache Kafka refuses every base offset
/// but 0 with INVALID_RECORD, so a leader that does not know the condition never appends without it.
/// </summary>
public static class ConditionalAppend
{
    public const string ClientId = "__conditional_append";

    /// <summary>The response if the log ends elsewhere. Nothing was appended.</summary>
    public const ErrorCode Conflict = ErrorCode.OffsetOutOfRange;

    /// <summary>Adds the condition to a batch. The base offset is not covered by the checksum.</summary>
    public static void Require(Span<byte> batch, long logEndOffset) => RecordBatchEdit.SetBaseOffset(batch, logEndOffset + 1);

    /// <summary>Takes the condition out of the records of a request; null if they have none.</summary>
    /// <param name="records">Replaced by a copy with the base offset 0.</param>
    public static long? Take(ref ReadOnlyMemory<byte> records)
    {
        if (RecordBatchView.TryRead(records.Span, out RecordBatchView batch) != RecordBatchStatus.Ok || batch.BaseOffset <= 0) return null;
        long logEndOffset = batch.BaseOffset - 1;
        byte[] copy = records.ToArray();
        RecordBatchEdit.SetBaseOffset(copy, 0);
        records = copy;
        return logEndOffset;
    }
}
