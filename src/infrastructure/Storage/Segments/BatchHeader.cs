using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>What the first bytes of a batch say, of which the rest need not be at hand.</summary>
internal readonly record struct BatchHeader(int SizeInBytes, long BaseOffset, long LastOffset, long MaxTimestampMs)
{
    private const int LegacyTimestamp = 18;

    /// <summary>As many bytes as a header may need.</summary>
    public const int BytesMax = RecordBatchLayout.Records;

    /// <summary>False when no batch begins like this, or when the bytes end within the header.</summary>
    public static bool TryParse(ReadOnlySpan<byte> bytes, out BatchHeader header)
    {
        header = default;
        if (bytes.Length < RecordBatchLayout.SizeUpToMagic || RecordBatchView.TryRead(bytes, out _) == RecordBatchStatus.Corrupt)
        {
            return false;
        }

        int size = BinaryPrimitives.ReadInt32BigEndian(bytes[RecordBatchLayout.Length..]) + RecordBatchLayout.Overhead;
        if (bytes.Length < Math.Min(size, BytesMax))
        {
            return false;
        }

        long baseOffset = BinaryPrimitives.ReadInt64BigEndian(bytes);
        header = bytes[RecordBatchLayout.Magic] switch
        {
            0 => new BatchHeader(size, baseOffset, baseOffset, -1),
            1 => new BatchHeader(size, baseOffset, baseOffset, BinaryPrimitives.ReadInt64BigEndian(bytes[LegacyTimestamp..])),
            _ => new BatchHeader(
                size,
                baseOffset,
                baseOffset + BinaryPrimitives.ReadInt32BigEndian(bytes[RecordBatchLayout.LastOffsetDelta..]),
                BinaryPrimitives.ReadInt64BigEndian(bytes[RecordBatchLayout.MaxTimestamp..])),
        };
        return true;
    }
}
