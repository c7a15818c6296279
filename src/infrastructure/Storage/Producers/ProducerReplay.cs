using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Producers;

/// <summary>Makes producer state, and with it the aborted transactions, from the batches of a log.</summary>
internal static class ProducerReplay
{
    /// <summary>Applies the batches from one offset up to another.</summary>
    public static void Run(ProducerStates states, ReadOnlySpan<Segment> segments, long from, long endOffset)
    {
        for (int at = Math.Max(0, SegmentList.Floor(segments, from)); at < segments.Length && from < endOffset; at++)
        {
            Segment segment = segments[at];
            if (segment.End.NextOffset > from && SegmentSearch.TryFindBatch(segment, from, segment.SizeBytes, out int position, out _))
            {
                Run(states, segment, position, endOffset, transactions: null);
            }
        }

        states.AdvanceTo(endOffset);
    }

    /// <summary>Makes producer state at <paramref name="endOffset"/> from the newest snapshot before it and the batches since.</summary>
    public static void Rebuild(
        ProducerLog producers, SegmentList segments, long logStartOffset, long highWatermark, long endOffset, LogConfig config,
        long wallClockMs)
    {
        long from = producers.Restore(logStartOffset, endOffset, wallClockMs, config.ProducerExpirationMs);

        // A snapshot does not say which markers were not replicated yet. A coordinator writes a truncated marker again, with the same
        // outcome. But a copied transaction that loses its marker may be aborted, so consumers must not see it before.
        if (from > highWatermark && producers.States.HasCopiedMarkers)
        {
            ProducerStates earlier = producers.ReadBefore(highWatermark, wallClockMs, config.ProducerExpirationMs);
            Run(earlier, segments.All, earlier.EndOffset, from);
            producers.States.TakeUnreplicatedOf(earlier);
        }

        Run(producers.States, segments.All, from, endOffset);
    }

    /// <summary>Applies one batch, and adds a transaction that it aborts to the index if there is one.</summary>
    public static void Apply(ProducerStates states, in RecordBatchView batch, TransactionIndex? transactions)
    {
        if (!batch.HasProducerId) return;
        if (states.Apply(ProducerFacts.Of(batch, batch.BaseOffset, -1), isReplayed: true) is not { } completed) return;

        if (completed.IsAborted)
        {
            long lastStableOffset = states.LastStableOffsetAfter(completed);
            transactions?.Append(
                new AbortedTransaction(completed.ProducerId, completed.FirstOffset, completed.LastOffset, lastStableOffset));
        }

        states.Complete(completed);
    }

    /// <summary>Applies the batches of one segment from a position on.</summary>
    public static void Run(ProducerStates states, Segment segment, int position, long endOffset, TransactionIndex? transactions)
    {
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        walk.At(position);
        bool hasBadChecksum = false;
        while (walk.MovePastDamage() && walk.Current.BaseOffset < endOffset)
        {
            if (!walk.TryReadBatch(out RecordBatchView batch)) continue;
            if (batch.IsCrcValid()) Apply(states, batch, transactions);
            else hasBadChecksum = true;
        }

        if (hasBadChecksum) segment.FindDamage();
        if (!segment.Damage.IsEmpty) segment.StateMadeOverDamage = DerivedState.Producers;
    }
}
