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

    /// <summary>Whether a file was removed or cut from outside, and memory cannot make up for it.</summary>
    public static bool IsAnyLost(Segment segment) =>
        segment.Transactions.IsFileLost || segment.Indexes.Time.IsFileLost || segment.Indexes.Offsets.IsFileLost;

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

        (checksums with { SuccessorOffset = segment.SuccessorOffset, OffsetCount = segment.OffsetCountOfReplacement })
            .Write(writes, segment);

        // The offset index is written last, so that its presence means that the others are complete. A reader may rebuild the indexes
        // during a sync, so each is looked up anew.
        bool isComplete = TryComplete(segment, static it => it.Transactions, SegmentName.TransactionIndexSuffix, writes)
            && TryComplete(segment, static it => it.Indexes.Time, SegmentName.TimeIndexSuffix, writes)
            && TryComplete(segment, static it => it.Indexes.Offsets, SegmentName.OffsetIndexSuffix, writes);
        if (isComplete) return;

        // Without this file every start rebuilds all three. Apache Kafka would take a missing transaction index for an empty one.
        string path = segment.PathOf(SegmentName.OffsetIndexSuffix);
        lock (segment.Gate)
        {
            segment.Indexes.Offsets.IsFileLost = true;
            segment.Store.Delete(path);
        }

        writes.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    private static bool TryComplete<TEntry>(
        Segment segment, Func<Segment, PersistentIndex<TEntry>> indexOf, string suffix, SyncedWrites writes)
        where TEntry : unmanaged
    {
        lock (segment.Gate)
        {
            PersistentIndex<TEntry> index = indexOf(segment);
            index.Write(isFinal: true);
            if (index.IsFileLost) return false;
            if (index is TransactionIndex)
            {
                // No batch confirms its entries. A file that is still open may not be the one that has the name.
                index.CloseFile();
                bool isReadable = index.IsReadable();
                index.CloseFile();
                if (!isReadable || index.Count == 0) return isReadable;
            }
        }

        writes.SyncFile(segment.PathOf(suffix));
        return true;
    }
}
