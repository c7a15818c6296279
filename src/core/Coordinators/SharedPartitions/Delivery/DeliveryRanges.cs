using System.Runtime.InteropServices;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>Ordered, contiguous, non-overlapping ranges of records, starting at the first record that is not in a final state.</summary>
internal sealed class DeliveryRanges(long startOffset)
{
    private readonly List<DeliveryRange> _ranges = [];

    public long StartOffset { get; private set; } = startOffset;

    public long EndOffset => _ranges.Count == 0 ? StartOffset : _ranges[^1].Last + 1;

    /// <summary>Valid until ranges are split or merged.</summary>
    public ReadOnlySpan<DeliveryRange> All => CollectionsMarshal.AsSpan(_ranges);

    /// <summary>The ranges that overlap the given offsets; valid until ranges are split or merged.</summary>
    public ReadOnlySpan<DeliveryRange> Touching(long first, long last) => last < Math.Max(first, StartOffset)
        ? [] : All[IndexOf(first)..Math.Min(IndexOf(last) + 1, _ranges.Count)];

    /// <summary>The first available range that ends at or after an offset.</summary>
    public DeliveryRange? NextAvailable(long from)
    {
        foreach (DeliveryRange range in All[IndexOf(from)..])
        {
            if (range.State == DeliveryState.Available) return range;
        }

        return null;
    }

    /// <summary>The total number of offsets in the ranges that match a predicate.</summary>
    public long Count(Predicate<DeliveryRange> counts)
    {
        long count = 0;
        foreach (DeliveryRange range in All)
        {
            if (counts(range)) count += range.Length;
        }

        return count;
    }

    /// <summary>The ranges in a given state within the given offsets, split at the boundaries.</summary>
    public IEnumerable<DeliveryRange> CutOut(long first, long last, DeliveryState state)
    {
        for (int index = IndexOf(first); first <= last && index < _ranges.Count && _ranges[index].First <= last; index++)
        {
            if (_ranges[index].State != state) continue;
            if (_ranges[index].First < first) _ranges.Insert(++index, _ranges[index - 1].CutAt(first));
            if (_ranges[index].Last > last) _ranges.Insert(index + 1, _ranges[index].CutAt(last + 1));
            yield return _ranges[index];
        }
    }

    /// <summary>Appends a range, and fills any gap before it with a range of unread records.</summary>
    public void Add(DeliveryRange range)
    {
        Extend(range.First - 1);
        _ranges.Add(range);
    }

    /// <summary>Extends the ranges up to an offset.</summary>
    public void Extend(long last)
    {
        if (last >= EndOffset) _ranges.Add(new(EndOffset, last));
    }

    /// <summary>Drops everything before an offset.</summary>
    public void MoveStart(long offset)
    {
        if (offset <= StartOffset) return;
        _ranges.RemoveRange(0, IndexOf(offset));
        if (_ranges.Count > 0) _ranges[0].First = offset;
        StartOffset = offset;
        Tidy();
    }

    /// <summary>Merges adjacent ranges, and drops the leading ones that are in a final state.</summary>
    public void Tidy()
    {
        int kept = 0;
        for (int index = 0; index < _ranges.Count; index++)
        {
            DeliveryRange range = _ranges[index];
            if (kept == 0 && range.IsSettled) StartOffset = range.Last + 1;
            else if (kept == 0 || !_ranges[kept - 1].TryJoin(range)) _ranges[kept++] = range;
        }

        _ranges.RemoveRange(kept, _ranges.Count - kept);
    }

    /// <summary>The index of the range that contains an offset, or of the first one after it.</summary>
    private int IndexOf(long offset)
    {
        BinarySearch search = new(_ranges.Count);
        while (!search.IsDone) search.Narrow(_ranges[search.Middle].Last < offset);
        return search.Passing;
    }
}
