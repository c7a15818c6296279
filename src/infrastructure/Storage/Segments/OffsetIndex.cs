using System.Buffers.Binary;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// The batch at <see cref="Position"/> ends at <see cref="LastOffset"/>, or before it in a file of Apache Kafka 3. The offset is -1 for
/// the start of the segment, which no entry vouches for.
/// </summary>
internal readonly record struct IndexEntry(long LastOffset, int Position)
{
    public static IndexEntry Start { get; } = new(-1, 0);
}

/// <summary>
/// Offsets to positions of one segment, an entry about every index.interval.bytes. An entry has the relative offset in its upper half, and
/// the position in the lower. Where the file cannot be read, a search returns an entry that is further away.
/// </summary>
internal sealed class OffsetIndex(long baseOffset) : PersistentIndex<ulong>
{
    public const int EntryBytes = 8;

    private static readonly Func<ulong, long> RelativeOffsetOf = static entry => (long)(entry >> 32);
    private static readonly Func<ulong, long> PositionOf = static entry => (int)entry;

    public IndexEntry Last => EntryOf(LastEntry) ?? IndexEntry.Start;

    protected override string Suffix => SegmentName.OffsetIndexSuffix;

    protected override int BytesPerEntry => EntryBytes;

    /// <summary>The last entry at or below the offset. It may wait for the device.</summary>
    public IndexEntry Lookup(long offset) =>
        EntryOf(Find(offset - baseOffset, RelativeOffsetOf, onlyCached: false).AtOrBelow) ?? IndexEntry.Start;

    /// <summary>As <see cref="Lookup"/>; null where that would wait for the device.</summary>
    public IndexEntry? LookupCached(long offset) =>
        Find(offset - baseOffset, RelativeOffsetOf, onlyCached: true) is (var found, _, true) ? EntryOf(found) ?? IndexEntry.Start : null;

    /// <summary>The last entry whose position is at or below the given one.</summary>
    public IndexEntry AtOrBelowPosition(int position, bool onlyCached) =>
        EntryOf(Find(position, PositionOf, onlyCached).AtOrBelow) ?? IndexEntry.Start;

    /// <summary>The first entry whose position is at or above the given one; null when there is none. It never waits.</summary>
    public IndexEntry? AtOrAbovePosition(int position) => EntryOf(Find(position - 1, PositionOf, onlyCached: true).Above);

    public void Append(long offset, int position) => Add(((ulong)(offset - baseOffset) << 32) | (uint)position);

    /// <summary>
    /// Forgets entries of batches that end at or after the offset, and of positions at or after <paramref name="endPosition"/>.
    /// </summary>
    public void Truncate(long offset, int endPosition)
    {
        _ = TryTruncate(offset - baseOffset - 1, RelativeOffsetOf);
        _ = TryTruncate(endPosition - 1, PositionOf);
    }

    /// <summary>Reads a file of the same format; null when it cannot belong to a segment of <paramref name="segmentBytes"/>.</summary>
    public static OffsetIndex? TryParse(long baseOffset, ReadOnlySpan<byte> bytes, int segmentBytes) =>
        new OffsetIndex(baseOffset) is var index && index.TryAdd(bytes, Fits(segmentBytes)) ? index : null;

    /// <summary>As <see cref="TryParse"/> for the file of a segment, or its first entries; null also when it is missing.</summary>
    public static OffsetIndex? TryLoad(Segment segment, int segmentBytes, int? count = null) =>
        new OffsetIndex(segment.BaseOffset) is var index && index.TryLoad(segment, count, Fits(segmentBytes)) ? index : null;

    protected override void Encode(in ulong entry, Span<byte> bytes) => BinaryPrimitives.WriteUInt64BigEndian(bytes, entry);

    protected override ulong Decode(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt64BigEndian(bytes);

    private static EntryCheck Fits(int segmentBytes) => (ReadOnlySpan<byte> _, in ulong entry, ulong? before) =>
        entry >> 32 <= int.MaxValue && (int)entry >= 0 && (int)entry < segmentBytes
        && (before is not { } last || (entry >> 32 > last >> 32 && (int)entry > (int)last));

    private IndexEntry? EntryOf(ulong? entry) => entry is { } packed ? new(baseOffset + (long)(packed >> 32), (int)packed) : null;
}
