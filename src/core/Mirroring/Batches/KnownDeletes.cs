using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>
/// The tombstones and markers that a compacted source had ahead of its copy, at a time when the copy had no erased key. A gap without any
/// of them hides nothing that the copy needs.
/// </summary>
/// <param name="Offsets">In order.</param>
/// <param name="End">Nothing is known from this offset on.</param>
public sealed record KnownDeletes(List<long> Offsets, long End)
{
    public static KnownDeletes None { get; } = new([], 0);

    public bool AllowsGap(long from, long to) => to <= End && IndexOf(from) == IndexOf(to);

    /// <summary>The same for the gaps before a batch and inside it.</summary>
    public bool AllowsGaps(long from, RecordBatchView batch)
    {
        using RecordReader records = new(batch);
        while (records.MoveNext())
        {
            long offset = records.Current.Offset;
            if (offset > from && !AllowsGap(from, offset)) return false;
            from = Math.Max(from, offset + 1);
        }

        return from >= batch.NextOffset || AllowsGap(from, batch.NextOffset);
    }

    private int IndexOf(long offset) => Offsets.BinarySearch(offset) is var index && index < 0 ? ~index : index;
}
