using System.Buffers.Binary;

namespace KafkaCompatBroker.Protocol.Records;

/// <summary>What the first bytes of a stored batch say, for a reader that skips the records.</summary>
/// <param name="HasRecords">False for control batches, and for those that compaction has emptied.</param>
/// <param name="TransactionProducerId">-1 outside of transactions.</param>
/// <param name="TimestampMs">Of the first record where the header has that, else of the newest; -1 if there is none.</param>
public readonly record struct RecordBatchHead(
    long BaseOffset, long NextOffset, bool HasRecords, long TransactionProducerId, long TimestampMs)
{
    public const int BytesMax = RecordBatchLayout.Records;

    public long MaxTimestampMs { get; init; }

    /// <summary>Null for too few bytes, and for the formats before magic 2.</summary>
    public static RecordBatchHead? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < BytesMax || bytes[RecordBatchLayout.Magic] < 2) return null;
        long baseOffset = BinaryPrimitives.ReadInt64BigEndian(bytes);
        int flags = BinaryPrimitives.ReadInt16BigEndian(bytes[RecordBatchLayout.Attributes..]);
        bool hasFirstTime = (flags & (RecordBatchLayout.LogAppendTimeFlag | RecordBatchLayout.DeleteHorizonFlag)) == 0;
        int timeAt = hasFirstTime ? RecordBatchLayout.BaseTimestamp : RecordBatchLayout.MaxTimestamp;
        return new(
            baseOffset, baseOffset + BinaryPrimitives.ReadInt32BigEndian(bytes[RecordBatchLayout.LastOffsetDelta..]) + 1,
            (flags & RecordBatchLayout.ControlFlag) == 0 && BinaryPrimitives.ReadInt32BigEndian(bytes[RecordBatchLayout.RecordCount..]) > 0,
            (flags & RecordBatchLayout.TransactionalFlag) == 0
                ? -1 : BinaryPrimitives.ReadInt64BigEndian(bytes[RecordBatchLayout.ProducerId..]),
            Math.Max(-1, BinaryPrimitives.ReadInt64BigEndian(bytes[timeAt..])))
        {
            MaxTimestampMs = Math.Max(-1, BinaryPrimitives.ReadInt64BigEndian(bytes[RecordBatchLayout.MaxTimestamp..])),
        };
    }
}
