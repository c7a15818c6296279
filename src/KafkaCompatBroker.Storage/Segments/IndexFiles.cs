using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Writes the index files of a segment. While it grows they follow its indexes, so that memory can drop the entries, and for tools and
/// copies that look at the directory of a running broker. What counts at the next start is written when the segment is full or closed.
/// </summary>
internal static class IndexFiles
{
    // Memory holds about this many entries of a log that is written without a pause. By default they stand for 1 MiB or more.
    private const int UnwrittenEntriesMax = 256;

    /// <summary>Both are there from the first batch on.</summary>
    public static void Create(Segment segment)
    {
        segment.Store.WriteFrom(segment.PathOf(SegmentName.OffsetIndexSuffix), 0, []);
        segment.Store.WriteFrom(segment.PathOf(SegmentName.TimeIndexSuffix), 0, []);
    }

    /// <summary>Whether the files differ from the indexes of a segment that grows.</summary>
    public static bool AreBehind(Segment segment) => !segment.IndexesWritten && segment.SizeBytes > 0
        && (segment.Indexes.Offsets.IsFileBehind || segment.Indexes.Time.IsFileBehind || segment.Transactions.IsFileBehind);

    /// <summary>Whether the files lack many entries or an aborted transaction, or have entries that are wrong now.</summary>
    public static bool AreFarBehind(Segment segment) => segment.Transactions.IsFileBehind || segment.Indexes.Time.IsFileStale
        || segment.Indexes.Offsets is { IsFileStale: true } or { Unwritten: >= UnwrittenEntriesMax };

    /// <summary>Adds the entries that the files lack. Called under the lock of the log's files; appends go on meanwhile.</summary>
    public static void Extend(Segment segment)
    {
        lock (segment.Gate)
        {
            segment.Transactions.Write(isFinal: false);
            segment.Indexes.Time.Write(isFinal: false);
            segment.Indexes.Offsets.Write(isFinal: false);
        }
    }

    /// <summary>Writes them as the next start needs them, for a segment that is full or being closed.</summary>
    public static void Complete(Segment segment, SyncedWrites writes)
    {
        TimeEntry largest = segment.Largest;
        IndexChecksums checksums;
        lock (segment.Gate)
        {
            (OffsetIndex offsets, TimeIndex times) = (segment.Indexes.Offsets, segment.Indexes.Time);
            times.Append(largest.TimestampMs, largest.Offset);
            checksums = new(offsets.Checksum, times.Checksum, times.LastChecksum, segment.Transactions.Checksum);
        }

        (checksums with { SuccessorOffset = segment.SuccessorOffset }).Write(writes, segment);

        // The offset index is written last, so that its presence means that the others are complete. A reader may rebuild the indexes
        // during a sync, so each is looked up anew.
        lock (segment.Gate) segment.Transactions.Write(isFinal: true);
        if (segment.Transactions.Count > 0) writes.SyncFile(segment.PathOf(SegmentName.TransactionIndexSuffix));
        lock (segment.Gate) segment.Indexes.Time.Write(isFinal: true);
        writes.SyncFile(segment.PathOf(SegmentName.TimeIndexSuffix));
        lock (segment.Gate) segment.Indexes.Offsets.Write(isFinal: true);
        writes.SyncFile(segment.PathOf(SegmentName.OffsetIndexSuffix));
    }
}
