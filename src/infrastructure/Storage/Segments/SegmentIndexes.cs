using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The offset and time index of a segment that is written.</summary>
internal sealed class SegmentIndexes(OffsetIndex offsets, TimeIndex time) : IIndexSearch, IDisposable
{
    public SegmentIndexes(Segment segment)
        : this(new(segment.BaseOffset) { Segment = segment }, new(segment.BaseOffset) { Segment = segment })
    {
    }

    public OffsetIndex Offsets { get; } = offsets;

    public TimeIndex Time { get; } = time;

    public int OffsetEntryCount => Offsets.Count;

    public int TimeEntryCount => Time.Count;

    public TimeEntry? LastTime => Time.Last;

    public IndexEntry AtOrBelowOffset(long offset) => Offsets.Lookup(offset);

    public IndexEntry? CachedAtOrBelowOffset(long offset) => Offsets.LookupCached(offset);

    public IndexEntry AtOrBelowPosition(int position) => Offsets.AtOrBelowPosition(position, onlyCached: true);

    public IndexEntry? AtOrAbovePosition(int position) => Offsets.AtOrAbovePosition(position);

    public TimeEntry? AtOrBelowTime(long timestampMs) => Time.Lookup(timestampMs);

    public void Truncate(long offset, int position)
    {
        Offsets.Truncate(offset, position);
        Time.Truncate(offset);
    }

    public void Dispose()
    {
        Offsets.Dispose();
        Time.Dispose();
    }

    /// <summary>Reads the index files; null when one is missing, damaged or does not fit the segment, and must be rebuilt.</summary>
    public static SegmentIndexes? TryLoad(IFileStore store, Segment segment, SegmentEnd end)
    {
        if (segment.IsClosed || OffsetIndex.TryLoad(segment, end.SizeBytes) is not { } offsets
            || TimeIndex.TryLoad(segment, end.NextOffset) is not { } time)
        {
            return null;
        }

        IndexChecksums checksums = IndexChecksums.Read(store, segment);
        SegmentIndexes indexes = new(offsets, time);
        bool usable = false;
        try
        {
            usable = IndexChecksums.Matches(checksums.Offsets, offsets.Checksum)
                && IndexChecksums.Matches(checksums.Times, time.Checksum) && AreLastEntriesConfirmed(segment, indexes);
            return usable ? indexes : null;
        }
        finally
        {
            if (!usable) indexes.Dispose();
        }
    }

    /// <summary>Whether the files that the indexes come from belong to the contents of the segment.</summary>
    public static bool AreLastEntriesConfirmed(Segment segment, IIndexSearch indexes)
    {
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        return Confirms(walk, indexes.AtOrBelowPosition(int.MaxValue)) && Confirms(walk, indexes, indexes.LastTime);
    }

    /// <summary>Makes the indexes from the intact batches; the files are written when the segment is next flushed or closed.</summary>
    public static SegmentIndexes Rebuild(Segment segment, int intervalBytes)
    {
        SegmentIndexes indexes = new(segment);
        try
        {
            IndexBuilder builder = new(segment, indexes, largest: null, intervalBytes);
            segment.FindDamage((in RecordBatchView batch, int position) => builder.Note(position, batch.LastOffset, batch.MaxTimestamp));
            segment.IndexesWritten = false;
            return builder.Finish();
        }
        catch
        {
            indexes.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Whether an entry leads to the batch that it names. Finds files that are damaged or belong to other contents. Up to release 3.9,
    /// Apache Kafka wrote one entry for all batches of an append: the position of the first with the last offset of the last.
    /// </summary>
    /// <remarks>If an entry is confirmed, the walk stands at the batch at its position.</remarks>
    public static bool Confirms(BatchWalk walk, in IndexEntry entry)
    {
        if (entry.LastOffset < 0) return true;
        walk.At(entry.Position);
        for (long next = 0; walk.MoveNext() && walk.Current.BaseOffset >= next; next = walk.Current.LastOffset + 1)
        {
            if (walk.Current.LastOffset < entry.LastOffset) continue;
            return walk.Current.LastOffset == entry.LastOffset && (next == 0 || walk.At(entry.Position).MoveNext());
        }

        return false;
    }

    /// <summary>Whether the batch that a time entry leads to has its timestamp.</summary>
    public static bool Confirms(BatchWalk walk, IIndexSearch indexes, in TimeEntry? entry)
    {
        if (entry is not { } expected)
        {
            return true;
        }

        walk.At(indexes.AtOrBelowOffset(expected.Offset).Position);
        while (walk.MoveNext())
        {
            if (walk.Current.LastOffset >= expected.Offset)
            {
                return walk.Current.MaxTimestampMs == expected.TimestampMs;
            }
        }

        return false;
    }
}
