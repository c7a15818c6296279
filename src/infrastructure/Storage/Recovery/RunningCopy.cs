using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>
/// Prepares a log whose files were copied one by one while retention and the cleaner changed them. Such a copy can pair a segment with the
/// other files of its replacement, lack a segment, or have one that was replaced. Only files are changed, into states that every start
/// understands: without an offset index a segment is read again, and its checksum file says from which offset on records are missing.
/// </summary>
internal sealed class RunningCopy(IFileStore store, LogEvidence evidence, Func<long, Segment> open)
{
    // Apache Kafka's segments have no checksum file, but a whole round of our cleaner leaves none of those behind a segment that has one.
    private bool _expectsChecksums;

    /// <summary>Returns the base offsets of the segments that an earlier one has replaced. The caller sets them aside.</summary>
    public long[] Prepare()
    {
        List<long> replaced = [];
        long coveredEnd = 0;
        foreach ((int at, long baseOffset) in evidence.BaseOffsets.Index())
        {
            if (baseOffset < coveredEnd)
            {
                replaced.Add(baseOffset);
            }
            else if (at + 1 < evidence.BaseOffsets.Length)
            {
                using Segment segment = open(baseOffset);
                coveredEnd = Prepare(segment, evidence.BaseOffsets[at + 1]);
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
        if (namesSuccessor && stored.OffsetCount is { } count && EndOf(segment) == segment.BaseOffset + count)
        {
            // A start would take a transaction index without a checksum for Apache Kafka's. Here it is of an earlier round.
            bool hasOlderAborts = stored.Transactions == 0 && store.FileExists(segment.PathOf(SegmentName.TransactionIndexSuffix));
            if (hasOlderAborts) store.Delete(segment.PathOf(SegmentName.OffsetIndexSuffix));
            return stored.SuccessorOffset;
        }

        // Without compaction a full segment never changes, and its checksums reveal a file that retention has taken meanwhile.
        bool hasPlainChecksums = namesSuccessor && stored.OffsetCount is null;
        if (hasPlainChecksums && !evidence.MayHaveGaps) return nextBaseOffset;

        // Among others, this finds the aborted transactions that the cleaner of Apache Kafka or an earlier release drops from the index.
        store.Delete(segment.PathOf(SegmentName.OffsetIndexSuffix));
        if (hasPlainChecksums || !_expectsChecksums) return nextBaseOffset;

        // Nothing tells a gap behind its last batch from a segment that the copy has missed.
        long end = ScanForEnd(segment);
        long successorOffset = end > segment.BaseOffset ? Math.Min(end, nextBaseOffset) : Segment.NoBatchesLeft;
        new IndexChecksums { SuccessorOffset = successorOffset }.Write(SyncedWrites.Direct(store), segment);
        return nextBaseOffset;
    }

    private long EndOf(Segment segment) => ClosedSegment.TryReadLast(store, evidence, segment)?.NextOffset ?? ScanForEnd(segment);

    private static long ScanForEnd(Segment segment)
    {
        long end = segment.BaseOffset;
        BadSectorReader reader = new(segment.File.ReadInto);
        using BatchScanner scanner = new(reader.ReadInto, segment.File.FileLength, segment.BaseOffset, segment.OffsetLimit);
        _ = scanner.ScanPastDamage((in batch, _) => end = batch.NextOffset);
        return end;
    }
}
