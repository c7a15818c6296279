using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The offset and time index of a segment, in memory as long as they are in use.</summary>
internal sealed class SegmentIndexes(OffsetIndex offsets, TimeIndex time)
{
    public SegmentIndexes(long baseOffset)
        : this(new OffsetIndex(baseOffset), new TimeIndex(baseOffset))
    {
    }

    public OffsetIndex Offsets { get; } = offsets;

    public TimeIndex Time { get; } = time;

    public void Truncate(long offset, int position)
    {
        Offsets.Truncate(offset, position);
        Time.Truncate(offset);
    }

    /// <summary>Reads the index files; null when one is missing, torn or does not fit the segment, and they must be rebuilt.</summary>
    public static SegmentIndexes? TryLoad(IFileStore store, Segment segment, SegmentEnd end)
    {
        if (store.ReadAll(segment.PathOf(SegmentName.OffsetIndexSuffix)) is not { } offsetBytes
            || store.ReadAll(segment.PathOf(SegmentName.TimeIndexSuffix)) is not { } timeBytes)
        {
            return null;
        }

        OffsetIndex? offsets = OffsetIndex.TryParse(segment.BaseOffset, offsetBytes, end.SizeBytes);
        TimeIndex? time = TimeIndex.TryParse(segment.BaseOffset, timeBytes, end.NextOffset);
        using var walk = new BatchWalk(segment, end.SizeBytes);
        bool usable = offsets is not null && time is not null && Confirms(walk, offsets.Last) && Confirms(walk, offsets, time.Last);
        segment.IndexesWritten = usable;
        return usable ? new SegmentIndexes(offsets!, time!) : null;
    }

    /// <summary>Makes the indexes from the intact batches; the files are written when the segment is next flushed or closed.</summary>
    public static SegmentIndexes Rebuild(Segment segment, int intervalBytes)
    {
        var builder = new IndexBuilder(segment.BaseOffset, intervalBytes);
        segment.FindDamage((in RecordBatchView batch, int position) => builder.Note(position, batch.LastOffset, batch.MaxTimestamp));
        segment.IndexesWritten = false;
        return builder.Finish();
    }

    /// <summary>
    /// Whether the batch that an entry leads to is the one it names. Finds files that are damaged or belong to other contents.
    /// </summary>
    public static bool Confirms(BatchWalk walk, in IndexEntry entry)
        => entry.LastOffset < 0 || (walk.At(entry.Position).MoveNext() && walk.Current.LastOffset == entry.LastOffset);

    /// <summary>Whether the batch that a time entry leads to has its timestamp.</summary>
    public static bool Confirms(BatchWalk walk, OffsetIndex offsets, in TimeEntry? entry)
    {
        if (entry is not { } expected)
        {
            return true;
        }

        walk.At(offsets.Lookup(expected.Offset).Position);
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
