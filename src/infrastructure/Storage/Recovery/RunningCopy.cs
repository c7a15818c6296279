using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>
/// Prepares a log whose files were copied one by one while retention and the cleaner changed them. Such a copy can pair a segment with the
/// indexes of its replacement, lack a segment, or have one that was replaced. Only files are changed, into states that every start
/// understands: without an offset index a segment is read again, and its checksum file says from which offset on records are missing.
/// </summary>
internal sealed class RunningCopy(IFileStore store, LogEvidence evidence, Func<long, Segment> open)
{
    /// <summary>Returns the base offsets of the segments that an earlier one has replaced. The caller sets them aside.</summary>
    public long[] Prepare()
    {
        List<long> replaced = [];
        long coveredEnd = 0;
        foreach (long baseOffset in evidence.BaseOffsets)
        {
            if (baseOffset < coveredEnd)
            {
                replaced.Add(baseOffset);
            }
            else if (baseOffset != evidence.BaseOffsets[^1])
            {
                using Segment segment = open(baseOffset);
                coveredEnd = Prepare(segment);
            }
        }

        return [.. replaced];
    }

    // Returns the offset up to which the segment stands for the log.
    private long Prepare(Segment segment)
    {
        IndexChecksums stored = IndexChecksums.Read(store, segment);

        // Without compaction, the files of a full segment never change, and the checksums reveal one that retention has taken meanwhile.
        if (!evidence.MayHaveGaps && stored != default) return segment.BaseOffset;

        // The cleaner drops a transaction from the index when its records are gone, but an older copy of their segment still has them.
        store.Delete(segment.PathOf(SegmentName.OffsetIndexSuffix));
        if (!evidence.MayHaveGaps) return segment.BaseOffset;

        (long end, IndexChecksums found) = Read(segment);
        bool isSameSegment = (stored.Offsets, stored.LastTime) == (found.Offsets, found.LastTime);
        if (isSameSegment && stored.SuccessorOffset > segment.BaseOffset) return Math.Max(end, stored.SuccessorOffset);

        // Nothing tells a gap behind its last batch from a segment that the copy has missed.
        long successorOffset = end > segment.BaseOffset ? end : Segment.NoBatchesLeft;
        (found with { SuccessorOffset = successorOffset }).Write(SyncedWrites.Direct(store), segment);
        return end;
    }

    private (long End, IndexChecksums Checksums) Read(Segment segment)
    {
        long end = segment.BaseOffset;
        IndexBuilder builder = new(segment, new(segment), largest: null, evidence.Config.IndexIntervalBytes);
        BadSectorReader reader = new(segment.File.ReadInto);
        using BatchScanner scanner = new(reader.ReadInto, segment.File.FileLength, segment.BaseOffset, segment.OffsetLimit);
        _ = scanner.ScanPastDamage((in RecordBatchView batch, int position) =>
        {
            end = batch.NextOffset;
            builder.Note(position, batch.LastOffset, batch.MaxTimestamp);
        });
        SegmentIndexes indexes = builder.Finish();
        return (end, new() { Offsets = indexes.Offsets.Checksum, LastTime = indexes.Time.LastChecksum });
    }
}
