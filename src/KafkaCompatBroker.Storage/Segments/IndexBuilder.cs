namespace KafkaCompatBroker.Storage.Segments;

/// <summary>Makes both indexes of a segment from its batches, with the entries that appending them would have made.</summary>
/// <param name="indexes">The entries of the batches before the first that is noted.</param>
/// <param name="largest">The largest timestamp of those batches.</param>
/// <param name="intervalBytes">index.interval.bytes</param>
internal sealed class IndexBuilder(SegmentIndexes indexes, TimeEntry largest, int intervalBytes)
{
    private readonly SegmentIndexes _indexes = indexes;
    private TimeEntry _largest = largest;
    private int _lastIndexed = indexes.Offsets.Last.Position;

    public IndexBuilder(long baseOffset, int intervalBytes)
        : this(new(baseOffset), new(-1, -1), intervalBytes)
    {
    }

    public void Note(int position, long lastOffset, long maxTimestampMs)
    {
        if (maxTimestampMs > _largest.TimestampMs)
        {
            _largest = new TimeEntry(maxTimestampMs, lastOffset);
        }

        if (position - _lastIndexed > intervalBytes)
        {
            _indexes.Offsets.Append(lastOffset, position);
            _indexes.Time.Append(_largest.TimestampMs, _largest.Offset);
            _lastIndexed = position;
        }
    }

    public SegmentIndexes Finish()
    {
        _indexes.Time.Append(_largest.TimestampMs, _largest.Offset);
        return _indexes;
    }
}
