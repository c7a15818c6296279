using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Appending;

/// <summary>A summary of batches whose offsets are already assigned.</summary>
internal readonly record struct AssignedBatches(
    ErrorCode Error, string? Message, int SizeBytes, long FirstOffset, long LastOffset, long MaxTimestampMs)
{
    /// <summary>Whether any batch is a data batch rather than a control batch.</summary>
    public bool HasRecords { get; private init; }

    /// <summary>Whether any batch begins above the end of the log or of the batch before it.</summary>
    public bool HasGaps { get; private init; }

    /// <summary>The largest timestamp of the first batch.</summary>
    public long FirstTimestampMs { get; private init; }

    /// <summary>The largest timestamp of the last batch.</summary>
    public long LastTimestampMs { get; private init; }

    /// <summary>Checks checksums and order; a partial batch at the end does not count.</summary>
    public static AssignedBatches Of(ReadOnlySpan<byte> bytes, long logEndOffset)
    {
        int size = 0;
        long firstOffset = -1;
        long next = logEndOffset;
        long maxTimestampMs = -1;
        long firstTimestampMs = -1;
        long lastTimestampMs = -1;
        bool hasRecords = false;
        bool hasGaps = false;
        while (RecordBatchView.TryRead(bytes[size..], out RecordBatchView batch) is var status && status != RecordBatchStatus.NeedMoreBytes)
        {
            if (status == RecordBatchStatus.Corrupt || !batch.IsCrcValid())
            {
                return Refused(ErrorCode.CorruptMessage, "A batch of the leader is corrupt.");
            }

            if (batch.BaseOffset < next || batch.LastOffset < batch.BaseOffset)
            {
                return Refused(ErrorCode.OffsetOutOfRange, $"Offset {batch.BaseOffset} is below the next offset {next}.");
            }

            if (firstOffset < 0) (firstOffset, firstTimestampMs) = (batch.BaseOffset, batch.MaxTimestamp);
            hasGaps |= batch.BaseOffset > next;
            next = batch.NextOffset;
            maxTimestampMs = Math.Max(maxTimestampMs, batch.MaxTimestamp);
            lastTimestampMs = batch.MaxTimestamp;
            hasRecords |= !batch.IsControl;
            size += batch.SizeInBytes;
        }

        return new AssignedBatches(ErrorCode.None, null, size, firstOffset, next - 1, maxTimestampMs)
        {
            HasRecords = hasRecords,
            HasGaps = hasGaps,
            FirstTimestampMs = firstTimestampMs,
            LastTimestampMs = lastTimestampMs,
        };
    }

    /// <summary>The base offset of the first batch if that begins below an offset and contains it; otherwise null.</summary>
    public static long? FirstBaseOffsetAround(ReadOnlySpan<byte> bytes, long offset) =>
        TryReadFirstAround(bytes, offset, out RecordBatchView first) ? first.BaseOffset : null;

    /// <summary>
    /// One <see cref="LostBatch"/> may stand for many batches, so a log that was away can end inside it. That log keeps its own records,
    /// which may be their last copy, and gets a placeholder for the rest. Any other batches are returned unchanged.
    /// </summary>
    public static ReadOnlyMemory<byte> WithoutLostOffsetsBelow(ReadOnlyMemory<byte> bytes, long logEndOffset)
    {
        if (!TryReadFirstAround(bytes.Span, logEndOffset, out RecordBatchView first) || !LostBatch.Is(first)) return bytes;
        return (byte[])[.. LostBatch.Build(logEndOffset, first.LastOffset, first.PartitionLeaderEpoch), .. bytes.Span[first.SizeInBytes..]];
    }

    private static bool TryReadFirstAround(ReadOnlySpan<byte> bytes, long offset, out RecordBatchView first) =>
        RecordBatchView.TryRead(bytes, out first) == RecordBatchStatus.Ok
        && first.BaseOffset < offset && first.LastOffset >= offset && first.IsCrcValid();

    private static AssignedBatches Refused(ErrorCode error, string message) => new(error, message, 0, -1, -1, -1);
}
