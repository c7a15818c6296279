using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.SharedPartitions;

/// <summary>A range of consecutive records of a share-partition with the same delivery state and count.</summary>
/// <param name="FirstOffset">First record.</param>
/// <param name="LastOffset">Last record.</param>
/// <param name="DeliveryState">0 available, 2 acknowledged, 3 on the way to the dead-letter topic, 4 archived.</param>
/// <param name="DeliveryCount">How often the records were delivered.</param>
public readonly record struct ShareStateBatch(long FirstOffset, long LastOffset, sbyte DeliveryState, short DeliveryCount)
{
    /// <summary>Whether the offsets are in order and the offset after the last does not overflow.</summary>
    public bool IsValid => FirstOffset >= 0 && LastOffset >= FirstOffset && LastOffset < long.MaxValue;

    /// <summary>Whether the records are acknowledged or archived, and so are never delivered again.</summary>
    public bool IsComplete => DeliveryState is (sbyte)Delivery.DeliveryState.Acknowledged or (sbyte)Delivery.DeliveryState.Archived;

    /// <summary>
    /// Merges batches into one list without overlaps, from a start offset on. Where they overlap, the higher delivery count wins, then the
    /// higher state, so the order of arrival does not matter.
    /// </summary>
    public static IReadOnlyList<ShareStateBatch> Merge(IEnumerable<ShareStateBatch> batches, long startOffset)
    {
        List<ShareStateBatch> sorted = [];
        foreach (ShareStateBatch batch in batches)
        {
            if (batch.IsValid && batch.LastOffset >= startOffset)
            {
                sorted.Add(batch with { FirstOffset = Math.Max(batch.FirstOffset, startOffset) });
            }
        }

        if (sorted.Count == 0) return [];
        sorted.Sort(static (batch, other) => batch.FirstOffset.CompareTo(other.FirstOffset));
        List<ShareStateBatch> merged = [];
        foreach (ShareStateBatch batch in sorted)
        {
            if (batch.FirstOffset < NextOffset(merged)) return MergeOverlapping(sorted);
            Append(merged, batch);
        }

        return merged;
    }

    /// <summary>Converts the batch for a WriteShareGroupState request.</summary>
    public WriteShareGroupStateRequest.StateBatch ToWrite() =>
        new() { FirstOffset = FirstOffset, LastOffset = LastOffset, DeliveryState = DeliveryState, DeliveryCount = DeliveryCount };

    private static List<ShareStateBatch> MergeOverlapping(List<ShareStateBatch> sorted)
    {
        List<ShareStateBatch> merged = [];
        PriorityQueue<ShareStateBatch, (int, int)> open = new();
        int next = 0;
        foreach (long end in sorted.SelectMany(static batch => new[] { batch.FirstOffset, batch.LastOffset + 1 }).Distinct().Order())
        {
            // The strongest open batch covers the offsets from the previous boundary to this one.
            if (open.TryPeek(out ShareStateBatch strongest, out _))
            {
                Append(merged, strongest with { FirstOffset = Math.Max(strongest.FirstOffset, NextOffset(merged)), LastOffset = end - 1 });
            }

            for (; next < sorted.Count && sorted[next].FirstOffset == end; next++)
            {
                open.Enqueue(sorted[next], (-sorted[next].DeliveryCount, -sorted[next].DeliveryState));
            }

            while (open.TryPeek(out strongest, out _) && strongest.LastOffset < end) open.Dequeue();
        }

        return merged;
    }

    private static long NextOffset(List<ShareStateBatch> merged) => merged.Count == 0 ? 0 : merged[^1].LastOffset + 1;

    private static void Append(List<ShareStateBatch> merged, ShareStateBatch batch)
    {
        if (merged.Count > 0 && merged[^1] with { FirstOffset = batch.FirstOffset, LastOffset = batch.LastOffset } == batch
            && batch.FirstOffset == NextOffset(merged))
        {
            merged[^1] = merged[^1] with { LastOffset = batch.LastOffset };
        }
        else
        {
            merged.Add(batch);
        }
    }
}
