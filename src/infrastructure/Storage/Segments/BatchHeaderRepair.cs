using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Restores a batch of which only the fields before the checksum are damaged: base offset, length, leader epoch and magic. The place of the
/// batch in the log says what they were, and the checksum proves the rest.
/// </summary>
internal static class BatchHeaderRepair
{
    // Far above the batches of any usual topic; a larger range is not read into memory.
    private const int BatchBytesMax = 64 * 1024 * 1024;

    /// <summary>The batch with its length and magic restored; null unless the range is one batch whose checksum is right.</summary>
    public static byte[]? TryRead(SegmentBytesReader read, in DamagedRange range)
    {
        if (range.SizeBytes is < RecordBatchLayout.Records or > BatchBytesMax) return null;

        var bytes = new byte[range.SizeBytes];
        _ = read(range.Position, bytes);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(RecordBatchLayout.Length), bytes.Length - RecordBatchLayout.Overhead);
        bytes[RecordBatchLayout.Magic] = 2;
        return RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok && batch.IsCrcValid() ? bytes : null;
    }

    /// <summary>How many offsets the result of <see cref="TryRead"/> covers.</summary>
    public static long OffsetCount(byte[] batch)
        => BinaryPrimitives.ReadInt32BigEndian(batch.AsSpan(RecordBatchLayout.LastOffsetDelta)) + 1L;

    /// <summary>The whole batch; null also when the gaps of compaction or a missing epoch leave open what a field was.</summary>
    public static byte[]? TryRestore(SegmentBytesReader read, in DamagedRange range, int leaderEpoch)
    {
        if (leaderEpoch < 0 || TryRead(read, range) is not { } batch) return null;
        if (OffsetCount(batch) != range.NextOffset - range.FirstOffset) return null;

        RecordBatchEdit.SetBaseOffset(batch, range.FirstOffset);
        RecordBatchEdit.SetPartitionLeaderEpoch(batch, leaderEpoch);
        return batch;
    }
}
