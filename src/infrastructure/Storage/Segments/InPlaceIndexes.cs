using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The offset and time index of a segment that is not being written, searched in their files.</summary>
internal sealed class InPlaceIndexes(long baseOffset, IndexFile offsets, IndexFile times) : IIndexSearch, IDisposable
{
    public int OffsetEntryCount => offsets.Count;

    public int TimeEntryCount => times.Count;

    public TimeEntry? LastTime => TimeEntryOf(times.Last);

    /// <summary>Opens the index files; null when one is missing, damaged or does not fit the segment.</summary>
    public static InPlaceIndexes? TryOpen(IFileStore store, Segment segment)
    {
        SegmentEnd end = segment.End;
        IndexFile? offsets = null;
        IndexFile? times = null;
        InPlaceIndexes? opened = null;
        try
        {
            IndexChecksums checksums = IndexChecksums.Read(store, segment);
            offsets = IndexFile.TryOpen(
                store, segment.PathOf(SegmentName.OffsetIndexSuffix), OffsetIndex.EntryBytes, end.SizeBytes, checksums.Offsets);
            times = IndexFile.TryOpen(
                store, segment.PathOf(SegmentName.TimeIndexSuffix), TimeIndex.EntryBytes, end.NextOffset - segment.BaseOffset,
                checksums.Times);
            if (offsets is null || times is null) return null;

            // Searches by time are rare.
            times.CloseDescriptor();
            InPlaceIndexes indexes = new(segment.BaseOffset, offsets, times);
            return opened = SegmentIndexes.AreLastEntriesConfirmed(segment, indexes) ? indexes : null;
        }
        finally
        {
            if (opened is null)
            {
                offsets?.Dispose();
                times?.Dispose();
            }
        }
    }

    public IndexEntry AtOrBelowOffset(long offset) =>
        EntryOf(offsets.Find(offset - baseOffset, byValue: false, onlyCached: false).AtOrBelow) ?? IndexEntry.Start;

    public IndexEntry? CachedAtOrBelowOffset(long offset) =>
        offsets.Find(offset - baseOffset, byValue: false, onlyCached: true) is { AreNearest: true } found
            ? EntryOf(found.AtOrBelow) ?? IndexEntry.Start : null;

    public IndexEntry AtOrBelowPosition(int position) =>
        EntryOf(offsets.Find(position, byValue: true, onlyCached: true).AtOrBelow) ?? IndexEntry.Start;

    public IndexEntry? AtOrAbovePosition(int position) => EntryOf(offsets.Find(position - 1, byValue: true, onlyCached: true).Above);

    public TimeEntry? AtOrBelowTime(long timestampMs) => TimeEntryOf(times.Find(timestampMs, byValue: false, onlyCached: false).AtOrBelow);

    /// <summary>Closes the files. Searches that come later still get valid entries, from memory.</summary>
    public void Dispose()
    {
        offsets.Dispose();
        times.Dispose();
    }

    private IndexEntry? EntryOf(IndexPair? pair) => pair is var (key, value) ? new IndexEntry(baseOffset + key, value) : null;

    private TimeEntry? TimeEntryOf(IndexPair? pair) => pair is var (key, value) ? new TimeEntry(key, baseOffset + value) : null;
}
