using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Producers;

/// <summary>Finds a retried batch in the local segments after producer state has dropped it.</summary>
internal static class WrittenBatchSearch
{
    // Bounds what one request can make the disk read. The search reads about what other producers wrote between this producer's batches.
    private const long ReadBytesMax = 2L << 30;

    public static WrittenBatch? Find(SegmentList segments, BatchIdentity wanted, long logStartOffset, long logEndOffset)
    {
        BatchBisection search = new(wanted, logStartOffset, logEndOffset, ReadBytesMax);
        while (search.NextRange() is var (from, to)) Visit(segments.All, search, from, to);
        return search.Found;
    }

    private static void Visit(ReadOnlySpan<Segment> all, BatchBisection search, long from, long to)
    {
        for (int at = Math.Max(0, SegmentList.Floor(all, from)); at < all.Length && all[at].BaseOffset < to; at++)
        {
            using var walk = new BatchWalk(all[at], all[at].SizeBytes);
            for (bool hasBatch = SegmentSearch.TryFindBatch(walk, from); hasBatch; hasBatch = walk.MoveNext())
            {
                if (walk.Current.LastOffset >= to || (walk.TryReadBatch(out RecordBatchView batch) && !search.Visit(batch))) return;
            }
        }
    }
}
