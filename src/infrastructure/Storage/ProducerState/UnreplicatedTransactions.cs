using System.Numerics;

namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>
/// Bounds the completed transactions that wait for the high watermark. A replay completes every transaction of a segment before it learns
/// the high watermark, and a high watermark may stand still.
/// </summary>
internal static class UnreplicatedTransactions
{
    private const int CountMax = 256;
    private const int Quarter = CountMax / 4;

    /// <param name="markers">The offset of each marker by the first offset of its transaction.</param>
    public static void Add(SortedDictionary<long, long> markers, long firstOffset, long markerOffset)
    {
        markers[firstOffset] = Math.Max(markerOffset, markers.GetValueOrDefault(firstOffset));
        if (markers.Count > CountMax) Merge(markers);
    }

    // Neighbors become one transaction from the first start to the last marker, which holds back at least as much. The newest quarter stays
    // exact, because the high watermark is usually there. The others shrink to another quarter, evenly spread over their offsets.
    private static void Merge(SortedDictionary<long, long> markers)
    {
        KeyValuePair<long, long>[] older = [.. markers.Take(markers.Count - Quarter)];
        long kept = older[0].Key;

        // Cells whose width is a power of two nest, so repeated merges do not widen an entry beyond its cell.
        long width = (long)BitOperations.RoundUpToPowerOf2((ulong)((older[^1].Key - kept) / Quarter) + 1);
        foreach ((long firstOffset, long markerOffset) in older.AsSpan(1))
        {
            if (firstOffset / width != kept / width)
            {
                kept = firstOffset;
                continue;
            }

            markers[kept] = Math.Max(markers[kept], markerOffset);
            markers.Remove(firstOffset);
        }
    }
}
