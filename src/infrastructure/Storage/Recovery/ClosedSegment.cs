using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>What the index files say of a segment that was closed, so that its batches need not be read.</summary>
internal sealed record ClosedSegment(long NextOffset, TransactionIndex Transactions, int LastBatchEpoch = -1)
{
    /// <summary>
    /// Null when the transaction index is damaged. A missing one says that nothing was aborted, unless it has a checksum or the offset
    /// index is missing, too.
    /// </summary>
    public static ClosedSegment? TryRead(IFileStore store, LogEvidence evidence, Segment segment, long nextOffset, IndexChecksums checksums)
    {
        if (!evidence.HasOffsetIndex(segment.BaseOffset)) return null;
        TransactionIndex? transactions = store.FileExists(segment.PathOf(SegmentName.TransactionIndexSuffix))
            ? TransactionIndex.TryLoad(segment, nextOffset) : new();
        return transactions is not null && checksums.AcceptTransactions(store, segment, transactions)
            ? new(nextOffset, transactions) : null;
    }

    /// <summary>The last segment: its index leads near the end, and the batches must reach the end of the file exactly.</summary>
    public static ClosedSegment? TryReadLast(IFileStore store, LogEvidence evidence, Segment segment)
    {
        int length = segment.File.FileLength;
        if (length == 0) return new(segment.BaseOffset, new());
        if (OffsetIndex.TryLoad(segment, length) is not { } offsets) return null;

        // A scan that begins in the middle knows no batch before its first, so the index entry has to confirm that base offset.
        segment.StartLoaded(segment.BaseOffset + int.MaxValue, length, indexes: null, new TransactionIndex());
        using var walk = new BatchWalk(segment, length);
        if (!SegmentIndexes.Confirms(walk, offsets.Last)) return null;
        (long nextOffset, int epoch) = (segment.BaseOffset, -1);
        int position = BatchScanner.Scan(
            segment.File, offsets.Last.Position, offsets.Count > 0 ? walk.Current.BaseOffset : segment.BaseOffset, segment.OffsetLimit,
            (in RecordBatchView batch, int _) => (nextOffset, epoch) = (batch.NextOffset, batch.PartitionLeaderEpoch), evidence.CleanEnd);
        return position == length && TryRead(store, evidence, segment, nextOffset, IndexChecksums.Read(store, segment)) is { } closed
            ? closed with { LastBatchEpoch = epoch }
            : null;
    }

    /// <summary>The first offset that a full segment lacks by its checksum file; null if that file shows no loss.</summary>
    public static long? MissingFrom(Segment full, long nextBaseOffset, IndexChecksums checksums)
    {
        bool namesSuccessor = checksums.SuccessorOffset > full.BaseOffset;

        // A segment that has had a timestamp has had a batch. The offset count must agree, or one flipped bit would turn a segment that
        // compaction has emptied into a lost one.
        bool hadBatches = namesSuccessor
            ? checksums.LastTime != 0 && checksums.OffsetCount != 0 : checksums.SuccessorOffset == Segment.NoBatchesLeft;
        if (hadBatches && full.File.FileLength == 0) return full.BaseOffset;
        return namesSuccessor && checksums.SuccessorOffset < nextBaseOffset ? checksums.SuccessorOffset : null;
    }
}
