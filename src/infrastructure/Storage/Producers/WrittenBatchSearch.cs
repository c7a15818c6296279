using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Producers;

/// <summary>Finds batches and markers in the local segments after producer state has dropped them.</summary>
internal static class WrittenBatchSearch
{
    // Bounds what one request can make the disk read. The search reads about what other producers wrote between this producer's batches.
    private const long ReadBytesMax = 2L << 30;

    public static WrittenBatch? Find(SegmentList segments, BatchIdentity wanted, long logStartOffset, long logEndOffset)
    {
        BatchBisection search = new(wanted, logStartOffset, logEndOffset, ReadBytesMax);
        while (search.NextRange() is var (from, to)) Visit(segments.All, batch => search.Visit(batch), from, to);
        return search.Found;
    }

    public static bool HasMarker(SegmentList segments, long producerId, long timestampMsMin, long from, long to)
    {
        // Only the last one counts, because an earlier one may be dated by a clock that has since been set back.
        bool isFound = false;
        Visit(segments.All, Note, from, to);
        return isFound;

        bool Note(RecordBatchView batch)
        {
            if (batch.IsControl && batch.ProducerId == producerId) isFound = batch.MaxTimestamp >= timestampMsMin;
            return true;
        }
    }

    /// <param name="visit">Returns whether to continue.</param>
    private static void Visit(ReadOnlySpan<Segment> all, Func<RecordBatchView, bool> visit, long from, long to)
    {
        for (int at = Math.Max(0, SegmentList.Floor(all, from)); at < all.Length && all[at].BaseOffset < to; at++)
        {
            using var walk = new BatchWalk(all[at], all[at].SizeBytes);
            for (bool hasBatch = SegmentSearch.TryFindBatch(walk, from); hasBatch; hasBatch = walk.MoveNext())
            {
                if (walk.Current.LastOffset >= to || (walk.TryReadBatch(out RecordBatchView batch) && !visit(batch))) return;
            }
        }
    }
}
