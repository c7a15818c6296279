using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>One read of the kept log of a deleted topic.</summary>
internal sealed class DeletedLogReader(KeptSegments segments, DeletedTopicFile.ReplicaData replica)
{
    /// <summary>Whole batches from the first that ends at or after the offset. Null if they are damaged or missing.</summary>
    public ReadOnlyMemory<byte>? Read(long offset, int bytesMax, bool atLeastOneBatch)
    {
        if (offset == replica.EndOffset) return ReadOnlyMemory<byte>.Empty;
        long[] baseOffsets = segments.BaseOffsets();
        foreach (long baseOffset in baseOffsets.Skip(Array.FindLastIndex(baseOffsets, first => first <= offset)))
        {
            using ISegmentFile file = segments.Open(baseOffset);
            for (int position = segments.IndexedPosition(file, baseOffset, offset); position < file.FileLength;)
            {
                if (KeptSegments.HeaderAt(file, position) is not { } batch) return null;
                if (batch.LastOffset >= offset)
                {
                    if (batch.BaseOffset > offset && HasLostBytes()) return null;
                    return Take(file, position, atLeastOneBatch ? Math.Max(bytesMax, batch.SizeInBytes) : bytesMax);
                }

                position += batch.SizeInBytes;
            }
        }

        if (HasLostBytes()) return null;
        return ReadOnlyMemory<byte>.Empty;
    }

    // Tells a gap that compaction has left from one that a power loss has made.
    private bool HasLostBytes() => replica.SizeBytes > segments.SizeBytes();

    // A write that was in progress at the deletion may have gone beyond the described end.
    private ReadOnlyMemory<byte> Take(ISegmentFile file, int position, int bytesMax)
    {
        byte[] bytes = new byte[Math.Clamp(bytesMax, 0, file.FileLength - position)];
        int read = file.ReadInto(position, bytes);
        int size = 0;
        while (RecordBatchView.TryRead(bytes.AsSpan(size..read), out RecordBatchView batch) == RecordBatchStatus.Ok
            && batch.BaseOffset < replica.EndOffset)
        {
            size += batch.SizeInBytes;
        }

        return bytes.AsMemory(0, size);
    }
}
