using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>
/// The segments of a log that is kept but not loaded. Loading would recover and rewrite files, and hold memory for a log that is most
/// likely never read. Nothing here changes a file.
/// </summary>
internal sealed class KeptSegments(IFileStore store, string directory)
{
    public long[] BaseOffsets() =>
    [
        .. store.FileNames(directory)
            .Select(static name => SegmentName.TryParse(name, SegmentName.LogSuffix, out long baseOffset) ? baseOffset : -1)
            .Where(static baseOffset => baseOffset >= 0).Order(),
    ];

    public ISegmentFile Open(long baseOffset) => store.OpenSegment(PathOf(baseOffset, SegmentName.LogSuffix));

    public long SizeBytes() => BaseOffsets().Sum(baseOffset =>
    {
        using ISegmentFile file = Open(baseOffset);
        return (long)file.FileLength;
    });

    /// <summary>The index may be absent, behind or damaged, so an entry counts only if the batch that it points to confirms it.</summary>
    public int IndexedPosition(ISegmentFile file, long baseOffset, long offset) =>
        store.ReadAll(PathOf(baseOffset, SegmentName.OffsetIndexSuffix)) is { } bytes
        && OffsetIndex.TryParse(baseOffset, bytes, file.FileLength)?.Lookup(offset) is { } entry
        && HeaderAt(file, entry.Position) is { } batch && batch.BaseOffset >= baseOffset && batch.LastOffset <= entry.LastOffset
            ? entry.Position : 0;

    /// <summary>Whether the checksum file of a segment shows that batches are missing between its own and the next segment.</summary>
    public bool LacksBatchesBefore(long baseOffset, long nextBaseOffset) =>
        IndexChecksums.Read(store, PathOf(baseOffset, SegmentName.ChecksumSuffix)).SuccessorOffset is var successor
        && (successor == Segment.NoBatchesLeft || (successor > baseOffset && successor < nextBaseOffset));

    /// <summary>Null if no batch that ends within the file begins there.</summary>
    public static BatchHeader? HeaderAt(ISegmentFile file, int position)
    {
        int left = file.FileLength - position;
        Span<byte> bytes = stackalloc byte[Math.Clamp(left, 0, BatchHeader.BytesMax)];
        return BatchHeader.TryParse(bytes[..file.ReadInto(position, bytes)], out BatchHeader header) && header.SizeInBytes <= left
            ? header : null;
    }

    private string PathOf(long baseOffset, string suffix) => Path.Combine(directory, SegmentName.Of(baseOffset, suffix));
}
