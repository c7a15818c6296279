using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// Finds a retried batch in the log after producer state has dropped it. A low sequence alone proves nothing, because a log accepts any
/// first sequence of a producer that it does not know. The sequences of a producer rise with the offsets, so the search goes back from the
/// end in growing steps and then bisects; it reads no batch twice.
/// </summary>
internal sealed class WrittenBatchSearch(SegmentList segments, BatchIdentity wanted)
{
    private const long FirstStepOffsets = 16;

    // Bounds what one request can make the disk read. The search reads about what other producers wrote between this producer's batches.
    private const long ReadBytesMax = 2L << 30;

    private long _readBytes;

    public WrittenBatch? Find(long logStartOffset, long logEndOffset)
    {
        long floor = logStartOffset;
        long ceiling = logEndOffset;
        long step = FirstStepOffsets;
        while (floor < ceiling && _readBytes < ReadBytesMax)
        {
            long from = ceiling - Math.Min(step, (ceiling - floor + 1) / 2);
            step = (ceiling - from) * 2;
            if (FirstOfProducer(from, ceiling) is not var (identity, written)
                || wanted.Precedes(identity.ProducerEpoch, identity.BaseSequence))
            {
                ceiling = from;
            }
            else if (identity == wanted)
            {
                return written;
            }
            else
            {
                floor = written.LastOffset + 1;
            }
        }

        return null;
    }

    // Among the batches whose last offset is in [from, to).
    private (BatchIdentity, WrittenBatch)? FirstOfProducer(long from, long to)
    {
        ReadOnlySpan<Segment> all = segments.All;
        for (int at = Math.Max(0, SegmentList.Floor(all, from)); at < all.Length && all[at].BaseOffset < to; at++)
        {
            using var walk = new BatchWalk(all[at], all[at].SizeBytes);
            bool hasBatch = SegmentSearch.TryFindBatch(walk, from);
            for (; hasBatch && walk.Current.LastOffset < to && _readBytes < ReadBytesMax; hasBatch = walk.MoveNext())
            {
                _readBytes += walk.Current.SizeInBytes;
                if (walk.TryReadBatch(out RecordBatchView batch)
                    && batch.ProducerId == wanted.ProducerId
                    && BatchIdentity.Of(batch) is { } identity
                    && batch.IsCrcValid())
                {
                    return (identity, new WrittenBatch(batch.LastSequence, batch.LastOffset, batch.LastOffsetDelta, batch.MaxTimestamp));
                }
            }
        }

        return null;
    }
}
