using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Reading;

/// <summary>
/// Finds offsets that have no bytes between two segments, as when a file was emptied or removed, and notes them as damage of the earlier
/// one. Only compaction leaves gaps rightly. A log that was compacted once keeps them. One that Apache Kafka or an earlier release
/// compacted has no <see cref="LogMark.Gaps"/>, so a gap counts only where the batches around it show no other. In a log with gaps only
/// <see cref="Segment.SuccessorOffset"/> shows a loss. Any thread.
/// </summary>
internal sealed class MissingBatches(LogState log)
{
    /// <summary>Whether a read that finds no batch from an offset to the end of a segment should call <see cref="Check"/>.</summary>
    public bool IsSuspect(Segment segment, long offset) =>
        !segment.IsEndChecked && !log.Config.IsCompacted && !log.Gaps.IsSet && offset >= log.CleanedUpTo
        && log.TopicPartition != MetadataTopic.Partition;

    /// <summary>Checks where a closed segment ends, once. That costs two small reads unless there is a gap.</summary>
    /// <exception cref="IOException">The segment cannot be read.</exception>
    public void Check(Segment segment)
    {
        SegmentEnd end = segment.End;
        if (segment == log.Segments.Active || end.NextOffset <= log.LogStartOffset || !IsSuspect(segment, end.NextOffset - 1)) return;
        if (EndOfBatches(segment, LastIndexedPosition(segment)) != end.NextOffset) CheckGap(segment, end);
        segment.IsEndChecked = true;
    }

    /// <summary>Notes what the load of the log has found missing, unless a truncation has outdated that evidence.</summary>
    /// <exception cref="IOException">The segment cannot be read.</exception>
    public void NoteMissingFrom(long baseOffset, long offset)
    {
        Segment? segment = Array.Find(log.Segments.All[..^1].ToArray(), full => full.BaseOffset == baseOffset);
        if (segment is null || segment.End.NextOffset <= log.LogStartOffset || log.TopicPartition == MetadataTopic.Partition) return;
        if (offset < segment.End.NextOffset && EndOfBatches(segment, 0) <= offset) Note(segment, offset, segment.End);
    }

    /// <summary>
    /// Puts an empty, damaged segment before the first one. Otherwise the log would start later, and as a leader make its followers delete
    /// their good copies. Call it under the log's lock.
    /// </summary>
    /// <returns>False if the first segment begins at or before the offset.</returns>
    /// <exception cref="IOException">The file cannot be created.</exception>
    public bool TryInsertFirst(long baseOffset)
    {
        Segment next = log.Segments.First;
        if (next.BaseOffset <= baseOffset) return false;

        log.Segments.Replace([NewStandIn(baseOffset, next), .. log.Segments.All]);
        return true;
    }

    /// <summary>
    /// Gives the offsets from one on, up to the next segment, to an empty, damaged segment of their own. A repair does that when it gets
    /// batches that are too far from the base offset of a full segment. Call it under the log's lock.
    /// </summary>
    /// <exception cref="IOException">The file cannot be created.</exception>
    public void SplitAt(Segment segment, long offset)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        int next = all.IndexOf(segment) + 1;
        log.Segments.Replace([.. all[..next], NewStandIn(offset, all[next]), .. all[next..]]);
        segment.EndAt(offset);
    }

    private Segment NewStandIn(long baseOffset, Segment next)
    {
        var segment = new Segment(log.Environment.Store, log.Directory, baseOffset, log.Config, next.CreatedMs, jitterMs: 0);
        segment.StartEmpty();

        // In a compacted log an empty file alone would tell the next start nothing.
        segment.SuccessorOffset = Segment.NoBatchesLeft;
        new IndexChecksums { SuccessorOffset = Segment.NoBatchesLeft }.Write(SyncedWrites.Direct(log.Environment.Store), segment);
        _ = segment.OpenFile();
        segment.ReachTo(next.BaseOffset);
        Note(segment, baseOffset, segment.End);
        return segment;
    }

    private void CheckGap(Segment segment, SegmentEnd end)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        int at = all.IndexOf(segment);
        if (at < 0 || ShowsCompaction(segment) || ShowsCompaction(NearestWithBatches(all, at, -1))
            || ShowsCompaction(NearestWithBatches(all, at, +1)))
        {
            return;
        }

        // Damage in the last batch reaches to the next segment by itself.
        segment.FindDamage();
        if (segment.Damage.HasOffset(end.NextOffset - 1) || EndOfBatches(segment, 0) is not { } last || last >= end.NextOffset) return;
        Note(segment, last, end);
    }

    private void Note(Segment segment, long firstOffset, SegmentEnd end)
    {
        // Markers may be among the missing batches, and the index of aborted transactions has gone with them.
        bool hasTransactions;
        lock (log.MemoryLock) hasTransactions = log.Producers.States.Producers.Any(static producer => producer.CoordinatorEpoch >= 0);
        var missing = new DamagedRange(end.SizeBytes, end.SizeBytes, firstOffset, end.NextOffset);
        segment.NoteMissing(missing, hasTransactions ? DerivedState.Producers : DerivedState.Transactions);
    }

    private static Segment? NearestWithBatches(ReadOnlySpan<Segment> all, int from, int step)
    {
        for (int at = from + step; at >= 0 && at < all.Length; at += step)
        {
            if (all[at].SizeBytes > 0) return all[at];
        }

        return null;
    }

    // Null if no batch begins at the position, or the batches do not reach the end of the file.
    private static long? EndOfBatches(Segment segment, int position)
    {
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        long? end = position == 0 ? segment.BaseOffset : null;
        for (walk.At(position); walk.MoveNext();) end = walk.Current.LastOffset + 1;
        return walk.NextPosition == segment.SizeBytes ? end : null;
    }

    private static bool ShowsCompaction(Segment? segment)
    {
        if (segment is null) return false;
        using var walk = new BatchWalk(segment, segment.SizeBytes);
        for (long next = segment.BaseOffset; walk.MoveNext() && walk.TryReadBatch(out RecordBatchView batch); next = batch.NextOffset)
        {
            if (batch.BaseOffset > next && !segment.Damage.HasOffset(next)) return true;
            if (batch.IsCrcValid() && batch.RecordCount <= batch.LastOffsetDelta && !LostBatch.Is(batch)) return true;
        }

        return false;
    }

    // Opening the index for a search would read all of it. A wrong entry only leads to the thorough check.
    private int LastIndexedPosition(Segment segment) =>
        log.Environment.Store.ReadLastEntry(segment.PathOf(SegmentName.OffsetIndexSuffix), OffsetIndex.EntryBytes) is { } entry
            ? Math.Clamp(BinaryPrimitives.ReadInt32BigEndian(entry.AsSpan(sizeof(int))), 0, segment.SizeBytes) : 0;
}
