namespace KafkaCompatBroker.Storage.Segments;

/// <summary>Makes both indexes of a segment from its batches, with the entries that appending them would have made.</summary>
internal sealed class IndexBuilder
{
    private readonly SegmentIndexes _indexes;
    private readonly int _intervalBytes;
    private TimeEntry _largest;
    private int _lastIndexed;

    /// <param name="indexes">The entries of the batches before the first that is noted.</param>
    /// <param name="largest">The largest timestamp of those batches.</param>
    /// <param name="intervalBytes">index.interval.bytes</param>
    public IndexBuilder(Segment segment, SegmentIndexes indexes, TimeEntry? largest, int intervalBytes)
    {
        (_indexes, _intervalBytes) = (indexes, intervalBytes);
        (_largest, _lastIndexed) = (largest ?? new(-1, -1), indexes.Offsets.Last.Position);
        indexes.Offsets.BeginRebuild(segment);
        indexes.Time.BeginRebuild(segment);
    }

    public void Note(int position, long lastOffset, long maxTimestampMs)
    {
        if (maxTimestampMs > _largest.TimestampMs)
        {
            _largest = new TimeEntry(maxTimestampMs, lastOffset);
        }

        if (position - _lastIndexed > _intervalBytes)
        {
            _indexes.Offsets.Append(lastOffset, position);
            _indexes.Time.Append(_largest.TimestampMs, _largest.Offset);
            _lastIndexed = position;
        }
    }

    public SegmentIndexes Finish()
    {
        _indexes.Time.Append(_largest.TimestampMs, _largest.Offset);
        _indexes.Offsets.EndRebuild();
        _indexes.Time.EndRebuild();
        return _indexes;
    }
}
