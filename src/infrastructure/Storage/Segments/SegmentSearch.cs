namespace KafkaCompatBroker.Storage.Segments;

/// <summary>Finds batches in the published part of a segment: an index leads near, batch headers decide.</summary>
internal static class SegmentSearch
{
    /// <summary>
    /// First batch whose last offset is not below the offset, among the bytes before <paramref name="endPosition"/>. Without one the
    /// position is the end, or where something stands that is no batch.
    /// </summary>
    public static bool TryFindBatch(Segment segment, long offset, int endPosition, out int position, out int size)
    {
        using var walk = new BatchWalk(segment, endPosition);
        bool isFound = TryFindBatch(walk, offset);
        position = isFound ? walk.Position : walk.NextPosition;
        size = isFound ? walk.Current.SizeInBytes : 0;
        return isFound;
    }

    /// <summary>
    /// Takes a walk to the first batch whose last offset is not below the offset; without one it stands at its end, or before what is no
    /// batch.
    /// </summary>
    public static bool TryFindBatch(BatchWalk walk, long offset)
    {
        IndexEntry entry = walk.IndexEntryFor(offset);
        if (walk.IsCold) return false;
        if (entry.Position >= walk.NextPosition)
        {
            bool isConfirmed = IsConfirmed(walk, entry);
            if (!isConfirmed && !walk.TryBlock()) return false;

            walk.At(isConfirmed ? entry.Position : walk.Segment.RebuildIndexes().AtOrBelowOffset(offset).Position);
        }

        while (walk.MovePastDamage())
        {
            if (walk.Current.LastOffset >= offset)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// End of the last whole batch that starts at or after <paramref name="from"/> and ends at or before <paramref name="limit"/>.
    /// </summary>
    public static int WholeBatchesEnd(Segment segment, int from, int limit)
    {
        int end = Math.Min(segment.SizeBytes, limit);
        IndexEntry entry = segment.ReadyIndexSearch?.AtOrBelowPosition(end - 1) ?? IndexEntry.Start;
        using var walk = new BatchWalk(segment, end);
        walk.At(entry.Position > from && SegmentIndexes.Confirms(walk, entry) ? entry.Position : from);
        while (walk.MoveNext())
        {
        }

        return walk.NextPosition;
    }

    /// <summary>Position from which a search for the first record at or after a time must go on.</summary>
    public static int PositionBefore(Segment segment, long timestampMs, long startOffset)
    {
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        IIndexSearch indexes = segment.IndexSearch;
        TimeEntry? entry = indexes.AtOrBelowTime(timestampMs);
        if (segment.IndexesWritten && !SegmentIndexes.Confirms(walk, indexes, entry))
        {
            entry = segment.RebuildIndexes().AtOrBelowTime(timestampMs);
        }

        long offset = Math.Max(entry?.Offset ?? segment.BaseOffset, startOffset);
        IndexEntry near = segment.IndexSearch.AtOrBelowOffset(offset);
        return IsConfirmed(walk, near) ? near.Position : segment.RebuildIndexes().AtOrBelowOffset(offset).Position;
    }

    /// <summary>Timestamp of the first batch; -1 without one.</summary>
    public static long FirstTimestamp(Segment segment)
    {
        Span<byte> bytes = stackalloc byte[BatchHeader.BytesMax];
        return BatchHeader.TryParse(bytes[..segment.ReadInto(0, bytes)], out BatchHeader header) ? header.MaxTimestampMs : -1;
    }

    /// <summary>Largest timestamp and the first batch that has it, read from the last time entry on.</summary>
    public static TimeEntry Largest(Segment segment, IIndexSearch indexes)
    {
        TimeEntry largest = indexes.LastTime ?? new TimeEntry(-1, -1);
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        walk.At(largest.Offset < 0 ? 0 : indexes.AtOrBelowOffset(largest.Offset).Position);
        while (walk.MovePastDamage())
        {
            if (walk.Current.MaxTimestampMs > largest.TimestampMs)
            {
                largest = new TimeEntry(walk.Current.MaxTimestampMs, walk.Current.LastOffset);
            }
        }

        return largest;
    }

    /// <summary>Offset after the batch that ends at a position.</summary>
    public static long NextOffsetAt(Segment segment, int endPosition)
    {
        long nextOffset = segment.BaseOffset;
        using var walk = new BatchWalk(segment, endPosition);
        walk.At(segment.Indexes.Offsets.AtOrBelowPosition(endPosition - 1, onlyCached: false).Position);
        while (walk.MoveNext())
        {
            nextOffset = walk.Current.LastOffset + 1;
        }

        return nextOffset;
    }

    // An entry from a complete file is confirmed by the batch it points to. A wrong entry causes a rebuild, never a wrong result.
    private static bool IsConfirmed(BatchWalk walk, in IndexEntry entry)
        => !walk.Segment.IndexesWritten || SegmentIndexes.Confirms(walk, entry) || walk.IsCold;
}
