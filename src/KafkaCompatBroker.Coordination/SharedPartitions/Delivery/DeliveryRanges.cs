using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>Ranges of records in their order, without holes or overlaps, from the first that is not settled on.</summary>
internal sealed class DeliveryRanges(long startOffset)
{
    private readonly List<DeliveryRange> _ranges = [];

    public long StartOffset { get; private set; } = startOffset;

    public long EndOffset => _ranges.Count == 0 ? StartOffset : _ranges[^1].Last + 1;

    /// <summary>Good until ranges are cut or joined.</summary>
    public ReadOnlySpan<DeliveryRange> All => CollectionsMarshal.AsSpan(_ranges);

    /// <summary>The ranges that have one of some offsets; good until ranges are cut or joined.</summary>
    public ReadOnlySpan<DeliveryRange> Touching(long first, long last) => last < Math.Max(first, StartOffset)
        ? [] : All[IndexOf(first)..Math.Min(IndexOf(last) + 1, _ranges.Count)];

    /// <summary>The first range that any member may have and that ends at an offset or later.</summary>
    public DeliveryRange? NextAvailable(long from)
    {
        foreach (DeliveryRange range in All[IndexOf(from)..])
            if (range.State == DeliveryState.Available) return range;
        return null;
    }

    /// <summary>How many offsets the ranges of some kind have together.</summary>
    public long Count(Predicate<DeliveryRange> counts)
    {
        long count = 0;
        foreach (DeliveryRange range in All)
            if (counts(range)) count += range.Length;
        return count;
    }

    /// <summary>The ranges of one state among some offsets, cut so that they have no others.</summary>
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

    /// <summary>Adds a range behind the others; nobody has read what is between.</summary>
    public void Add(DeliveryRange range)
    {
        Extend(range.First - 1);
        _ranges.Add(range);
    }

    /// <summary>Sees to it that there are ranges up to an offset.</summary>
    public void Extend(long last)
    {
        if (last >= EndOffset) _ranges.Add(new(EndOffset, last));
    }

    /// <summary>Lets go of everything before an offset.</summary>
    public void MoveStart(long offset)
    {
        if (offset <= StartOffset) return;
        _ranges.RemoveRange(0, IndexOf(offset));
        if (_ranges.Count > 0) _ranges[0].First = offset;
        StartOffset = offset;
        Tidy();
    }

    /// <summary>Joins neighbours, and lets go of what is settled at the start.</summary>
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

    /// <summary>The range that contains an offset, or the first one behind it.</summary>
    private int IndexOf(long offset)
    {
        int from = 0;
        for (int to = _ranges.Count; from < to;)
        {
            int middle = (from + to) / 2;
            if (_ranges[middle].Last < offset) from = middle + 1;
            else to = middle;
        }

        return from;
    }
}
