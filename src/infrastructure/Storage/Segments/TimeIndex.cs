using System.Buffers.Binary;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>A timestamp in Unix milliseconds and an offset.</summary>
internal readonly record struct TimeEntry(long TimestampMs, long Offset);

/// <summary>
/// Largest timestamps so far to offsets of one segment. Entries rise in both. Where the file cannot be read, a search returns an earlier
/// entry.
/// </summary>
internal sealed class TimeIndex(long baseOffset) : PersistentIndex<TimeEntry>
{
    public const int EntryBytes = 12;

    public TimeEntry? Last => LastEntry;

    protected override string Suffix => SegmentName.TimeIndexSuffix;

    protected override int BytesPerEntry => EntryBytes;

    /// <summary>The last entry whose timestamp is at or below the target; null when there is none. It may wait for the device.</summary>
    public TimeEntry? Lookup(long timestampMs) => Find(timestampMs, static entry => entry.TimestampMs, onlyCached: false).AtOrBelow;

    /// <summary>Adds an entry if its timestamp is larger than all before.</summary>
    public void Append(long timestampMs, long offset)
    {
        if (timestampMs >= 0 && !(timestampMs <= Last?.TimestampMs)) Add(new(timestampMs, offset));
    }

    /// <summary>Forgets entries of offsets at or above the given one.</summary>
    public void Truncate(long offset) => _ = TryTruncate(offset - 1, static entry => entry.Offset);

    /// <summary>Reads one entry; false when it cannot belong to a segment that ends before <paramref name="nextOffset"/>.</summary>
    public static bool TryParseEntry(long baseOffset, ReadOnlySpan<byte> bytes, long nextOffset, out TimeEntry entry)
    {
        // 0 is room that was never written.
        entry = TryParse(baseOffset, bytes, nextOffset)?.Last ?? default;
        return entry.TimestampMs > 0;
    }

    /// <summary>
    /// Reads a file of the same format; null when it cannot belong to a segment that ends before <paramref name="nextOffset"/>.
    /// </summary>
    public static TimeIndex? TryParse(long baseOffset, ReadOnlySpan<byte> bytes, long nextOffset) =>
        new TimeIndex(baseOffset) is var index && index.TryAdd(bytes, Fits(baseOffset, nextOffset)) ? index : null;

    /// <summary>As <see cref="TryParse"/> for the file of a segment, or its first entries; null also when it is missing.</summary>
    public static TimeIndex? TryLoad(Segment segment, long nextOffset, int? count = null) =>
        new TimeIndex(segment.BaseOffset) is var index && index.TryLoad(segment, count, Fits(segment.BaseOffset, nextOffset))
            ? index : null;

    protected override void Encode(in TimeEntry entry, Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64BigEndian(bytes, entry.TimestampMs);
        BinaryPrimitives.WriteInt32BigEndian(bytes[8..], (int)(entry.Offset - baseOffset));
    }

    protected override TimeEntry Decode(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadInt64BigEndian(bytes), baseOffset + BinaryPrimitives.ReadInt32BigEndian(bytes[8..]));

    private static EntryCheck Fits(long baseOffset, long nextOffset) => (ReadOnlySpan<byte> _, in TimeEntry entry, TimeEntry? before) =>
        entry.Offset >= baseOffset && entry.Offset < nextOffset
        && (before is not { } last || (entry.TimestampMs > last.TimestampMs && entry.Offset >= last.Offset));
}
