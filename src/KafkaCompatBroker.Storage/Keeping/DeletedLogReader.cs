using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>
/// One read of the kept log of a deleted topic. The log is not loaded: that would recover and rewrite files, and hold memory for a log that
/// is most likely never read.
/// </summary>
internal sealed class DeletedLogReader(IFileStore store, string directory, DescribeDeletedResponse.ReplicaData replica)
{
    /// <summary>Whole batches from the first that ends at or after the offset. Null if they are damaged or missing.</summary>
    public ReadOnlyMemory<byte>? Read(long offset, int bytesMax, bool atLeastOneBatch)
    {
        if (offset == replica.EndOffset) return ReadOnlyMemory<byte>.Empty;
        long[] baseOffsets = BaseOffsets();
        foreach (long baseOffset in baseOffsets.Skip(Array.FindLastIndex(baseOffsets, first => first <= offset)))
        {
            using ISegmentFile file = Open(baseOffset);
            for (int position = IndexedPosition(file, baseOffset, offset); position < file.FileLength;)
            {
                if (HeaderAt(file, position) is not { } batch) return null;
                if (batch.LastOffset >= offset)
                {
                    if (batch.BaseOffset > offset && HasLostBytes(baseOffsets)) return null;
                    return Take(file, position, atLeastOneBatch ? Math.Max(bytesMax, batch.SizeInBytes) : bytesMax);
                }

                position += batch.SizeInBytes;
            }
        }

        if (HasLostBytes(baseOffsets)) return null;
        return ReadOnlyMemory<byte>.Empty;
    }

    private long[] BaseOffsets() =>
    [
        .. store.FileNames(directory)
            .Select(static name => SegmentName.TryParse(name, SegmentName.LogSuffix, out long baseOffset) ? baseOffset : -1)
            .Where(static baseOffset => baseOffset >= 0).Order(),
    ];

    private string PathOf(long baseOffset, string suffix) => Path.Combine(directory, SegmentName.Of(baseOffset, suffix));

    private ISegmentFile Open(long baseOffset) => store.OpenSegment(PathOf(baseOffset, SegmentName.LogSuffix));

    // Tells a gap that compaction has left from one that a power loss has made.
    private bool HasLostBytes(long[] baseOffsets) => replica.SizeBytes > baseOffsets.Sum(baseOffset =>
    {
        using ISegmentFile file = Open(baseOffset);
        return (long)file.FileLength;
    });

    // The index may be absent, behind or damaged, so an entry counts only if the batch that it points to confirms it.
    private int IndexedPosition(ISegmentFile file, long baseOffset, long offset) =>
        store.ReadAll(PathOf(baseOffset, SegmentName.OffsetIndexSuffix)) is { } bytes
        && OffsetIndex.TryParse(baseOffset, bytes, file.FileLength)?.Lookup(offset) is { } entry
        && HeaderAt(file, entry.Position) is { } batch && batch.BaseOffset >= baseOffset && batch.LastOffset <= entry.LastOffset
            ? entry.Position : 0;

    private static BatchHeader? HeaderAt(ISegmentFile file, int position)
    {
        int left = file.FileLength - position;
        Span<byte> bytes = stackalloc byte[Math.Clamp(left, 0, BatchHeader.BytesMax)];
        return BatchHeader.TryParse(bytes[..file.ReadInto(position, bytes)], out BatchHeader header) && header.SizeInBytes <= left
            ? header : null;
    }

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
