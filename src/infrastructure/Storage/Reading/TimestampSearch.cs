using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Reading;

/// <summary>
/// A record found by time: its timestamp in Unix milliseconds, its offset and the leader epoch of its batch (-1 when unknown).
/// </summary>
public readonly record struct TimestampedOffset(long TimestampMs, long Offset, int LeaderEpoch);

/// <summary>Finds records by timestamp: the time index leads to a batch, the records inside decide.</summary>
internal static class TimestampSearch
{
    /// <summary>
    /// Runs a search. A failure does not fence the directory: descriptors may have run out temporarily, or a single sector may be bad.
    /// </summary>
    /// <exception cref="StorageException">The log cannot be read now.</exception>
    public static TimestampedOffset? Guarded(LogState log, Func<TimestampedOffset?> search)
    {
        try
        {
            return search();
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            StorageLog.ReadFailed(log.Environment.Logger, log.Directory, log.LogStartOffset, cause.Message);
            throw cause as StorageException ?? new StorageException(log.Environment.Store.Root, "search by time", cause);
        }
    }

    public static TimestampedOffset? FirstAtOrAfter(SegmentList segments, long timestampMs, long logStartOffset, long logEndOffset)
    {
        foreach (Segment segment in segments.All)
        {
            SegmentEnd end = segment.End;
            if (end.SizeBytes > 0 && end.NextOffset > logStartOffset && segment.LargestNoted.TimestampMs >= timestampMs)
            {
                if (Search(segment, SegmentSearch.PositionBefore(segment, timestampMs, logStartOffset), timestampMs, logStartOffset,
                    logEndOffset) is { } found)
                {
                    return found;
                }
            }
        }

        return null;
    }

    public static TimestampedOffset? Largest(SegmentList segments, long logStartOffset, long logEndOffset)
    {
        TimestampedOffset? largest = null;
        ReadOnlySpan<Segment> all = segments.All;
        for (int at = all.Length - 1; at >= 0 && all[at].End.NextOffset > logStartOffset; at--)
        {
            // Start with the newest segment; read an older one only if its time index suggests a timestamp at least as large. On a tie the
            // earliest record wins.
            if (all[at].SizeBytes > 0
                && all[at].LargestNoted.TimestampMs >= (largest?.TimestampMs ?? 0)
                && LargestOf(all[at], logStartOffset, logEndOffset) is { } found
                && found.TimestampMs >= (largest?.TimestampMs ?? 0))
            {
                largest = found;
            }
        }

        return largest;
    }

    private static TimestampedOffset? LargestOf(Segment segment, long startOffset, long endOffset)
    {
        TimeEntry largest = segment.Largest;
        if (SegmentSearch.TryFindBatch(segment, largest.Offset, segment.SizeBytes, out int position, out _)
            && Search(segment, position, largest.TimestampMs, startOffset, endOffset) is { } found)
        {
            return found;
        }

        // That record is below the start of the log: the largest of those that are left.
        TimestampedOffset? left = null;
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        bool isThere = SegmentSearch.TryFindBatch(walk, startOffset);
        for (; isThere && walk.Current.BaseOffset < endOffset; isThere = walk.MovePastDamage())
        {
            if (walk.Current.MaxTimestampMs > (left?.TimestampMs ?? -1) && walk.TryReadBatch(out RecordBatchView batch)
                && batch.IsCrcValid())
            {
                left = LargestIn(batch, startOffset, left);
            }
        }

        return left;
    }

    private static TimestampedOffset? LargestIn(in RecordBatchView batch, long startOffset, TimestampedOffset? largest)
    {
        using var records = new RecordReader(batch);
        while (records.MoveNext())
        {
            RecordView record = records.Current;
            if (record.Offset >= startOffset && record.TimestampMs > (largest?.TimestampMs ?? -1))
            {
                largest = new TimestampedOffset(record.TimestampMs, record.Offset, batch.PartitionLeaderEpoch);
            }
        }

        return largest;
    }

    private static TimestampedOffset? Search(Segment segment, int position, long timestampMs, long startOffset, long endOffset)
    {
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        walk.At(position);
        while (walk.MovePastDamage() && walk.Current.BaseOffset < endOffset)
        {
            if (walk.Current.MaxTimestampMs >= timestampMs
                && walk.Current.LastOffset >= startOffset
                && walk.TryReadBatch(out RecordBatchView batch)
                && batch.IsCrcValid()
                && SearchBatch(batch, timestampMs, startOffset) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private static TimestampedOffset? SearchBatch(in RecordBatchView batch, long timestampMs, long startOffset)
    {
        using var records = new RecordReader(batch);
        while (records.MoveNext())
        {
            RecordView record = records.Current;
            if (record.TimestampMs >= timestampMs && record.Offset >= startOffset)
            {
                return new TimestampedOffset(record.TimestampMs, record.Offset, batch.PartitionLeaderEpoch);
            }
        }

        return null;
    }
}
