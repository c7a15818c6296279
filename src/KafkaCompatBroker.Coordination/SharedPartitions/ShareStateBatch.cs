using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.SharedPartitions;

/// <summary>Records of a partition in a row about which a share group knows the same.</summary>
/// <param name="FirstOffset">First record.</param>
/// <param name="LastOffset">Last record.</param>
/// <param name="DeliveryState">0 available, 2 acknowledged, 3 on the way to the dead-letter topic, 4 archived.</param>
/// <param name="DeliveryCount">How often the records were delivered.</param>
public readonly record struct ShareStateBatch(long FirstOffset, long LastOffset, sbyte DeliveryState, short DeliveryCount)
{
    /// <summary>Offsets in their order, with room for the one after the last.</summary>
    public bool IsValid => FirstOffset >= 0 && LastOffset >= FirstOffset && LastOffset < long.MaxValue;

    /// <summary>
    /// One list without overlaps, from a start offset on. Of two statements about a record the one of more deliveries counts, then the
    /// higher state: so it does not matter in which order they came.
    /// </summary>
    public static IReadOnlyList<ShareStateBatch> Merge(IEnumerable<ShareStateBatch> batches, long startOffset)
    {
        List<ShareStateBatch> sorted = [];
        foreach (ShareStateBatch batch in batches)
        {
            if (batch.IsValid && batch.LastOffset >= startOffset)
                sorted.Add(batch with { FirstOffset = Math.Max(batch.FirstOffset, startOffset) });
        }

        if (sorted.Count == 0) return [];
        sorted.Sort(static (one, other) => one.FirstOffset.CompareTo(other.FirstOffset));
        List<ShareStateBatch> merged = [];
        foreach (ShareStateBatch batch in sorted)
        {
            if (batch.FirstOffset < NextOffset(merged)) return MergeOverlapping(sorted);
            Append(merged, batch);
        }

        return merged;
    }

    /// <summary>As the share coordinator is told.</summary>
    public WriteShareGroupStateRequest.StateBatch ToWrite() =>
        new() { FirstOffset = FirstOffset, LastOffset = LastOffset, DeliveryState = DeliveryState, DeliveryCount = DeliveryCount };

    private static List<ShareStateBatch> MergeOverlapping(List<ShareStateBatch> sorted)
    {
        List<ShareStateBatch> merged = [];
        PriorityQueue<ShareStateBatch, (int, int)> open = new();
        int next = 0;
        foreach (long end in sorted.SelectMany(static batch => new[] { batch.FirstOffset, batch.LastOffset + 1 }).Distinct().Order())
        {
            // What is open holds from the last border up to this one.
            if (open.TryPeek(out ShareStateBatch strongest, out _))
                Append(merged, strongest with { FirstOffset = Math.Max(strongest.FirstOffset, NextOffset(merged)), LastOffset = end - 1 });
            for (; next < sorted.Count && sorted[next].FirstOffset == end; next++)
                open.Enqueue(sorted[next], (-sorted[next].DeliveryCount, -sorted[next].DeliveryState));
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
