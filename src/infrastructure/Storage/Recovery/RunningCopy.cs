using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>
/// Prepares a log whose files were copied one by one while retention and the cleaner changed them. Such a copy can pair a segment with the
/// indexes of its replacement, lack a segment, or have one that was replaced. Only files are changed, into states that every start
/// understands: without an offset index a segment is read again, and its checksum file says from which offset on records are missing.
/// </summary>
internal sealed class RunningCopy(IFileStore store, int indexIntervalBytes, Func<long, Segment> open)
{
    // Apache Kafka's segments have no checksum file, but no round of our cleaner leaves one of those behind a segment that has.
    private bool _expectsChecksums;

    /// <summary>Returns the base offsets of the segments that an earlier one has replaced. The caller sets them aside.</summary>
    public long[] Prepare(long[] baseOffsets)
    {
        List<long> replaced = [];
        long coveredEnd = 0;
        foreach ((int at, long baseOffset) in baseOffsets.Index())
        {
            if (baseOffset < coveredEnd)
            {
                replaced.Add(baseOffset);
            }
            else if (at + 1 < baseOffsets.Length)
            {
                using Segment segment = open(baseOffset);
                coveredEnd = Prepare(segment, baseOffsets[at + 1]);
            }
        }

        return [.. replaced];
    }

    // Returns the offset up to which the segment stands for the log. Only its own checksum file can extend that beyond the next segment.
    private long Prepare(Segment segment, long nextBaseOffset)
    {
        IndexChecksums stored = IndexChecksums.Read(store, segment);
        bool namesSuccessor = stored.SuccessorOffset > segment.BaseOffset;
        _expectsChecksums |= namesSuccessor;
        if (namesSuccessor && DoIndexFilesFit(segment, stored))
        {
            // The replacement of a segment may have no aborted transaction, and then no file that takes the place of the old one.
            if (stored.Transactions == 0) store.Delete(segment.PathOf(SegmentName.TransactionIndexSuffix));
            return stored.SuccessorOffset;
        }

        store.Delete(segment.PathOf(SegmentName.OffsetIndexSuffix));
        if (!_expectsChecksums) return nextBaseOffset;

        (long end, IndexChecksums found) = Read(segment);
        if (namesSuccessor && (stored.Offsets, stored.LastTime) == (found.Offsets, found.LastTime)) return stored.SuccessorOffset;

        // Nothing tells a gap behind its last batch from a segment that the copy has missed.
        long successorOffset = end > segment.BaseOffset ? Math.Min(end, nextBaseOffset) : Segment.NoBatchesLeft;
        new IndexChecksums { SuccessorOffset = successorOffset }.Write(SyncedWrites.Direct(store), segment);
        return nextBaseOffset;
    }

    private bool DoIndexFilesFit(Segment segment, IndexChecksums stored)
    {
        // The empty indexes of an empty segment would fit any batches.
        int length = segment.File.FileLength;
        if (length > 0 && stored.LastTime == 0) return false;

        segment.StartLoaded(segment.BaseOffset + int.MaxValue, length, indexes: null, new TransactionIndex());
        using SegmentIndexes? indexes = SegmentIndexes.TryLoad(store, segment, segment.End);
        return indexes is not null;
    }

    private (long End, IndexChecksums Checksums) Read(Segment segment)
    {
        long end = segment.BaseOffset;
        IndexBuilder builder = new(segment, new(segment), largest: null, indexIntervalBytes);
        BadSectorReader reader = new(segment.File.ReadInto);
        using BatchScanner scanner = new(reader.ReadInto, segment.File.FileLength, segment.BaseOffset, segment.OffsetLimit);
        _ = scanner.ScanPastDamage((in RecordBatchView batch, int position) =>
        {
            end = batch.NextOffset;
            builder.Note(position, batch.LastOffset, batch.MaxTimestamp);
        });
        using SegmentIndexes indexes = builder.Finish();
        return (end, new() { Offsets = indexes.Offsets.Checksum, LastTime = indexes.Time.LastChecksum });
    }
}
