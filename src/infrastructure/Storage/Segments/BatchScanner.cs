using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>Sees every whole, undamaged batch of a file in turn.</summary>
internal delegate void BatchVisitor(in RecordBatchView batch, int position);

/// <summary>
/// Reads a segment file from front to back, checks every batch, and finds the next intact batch behind damage. The checksum of a batch
/// does not cover its base offset and leader epoch, so those two are checked against the neighbouring batches and the epoch history.
/// </summary>
/// <param name="read">Reads the file.</param>
/// <param name="length">How many bytes of the file belong to the segment.</param>
/// <param name="nextOffset">The lowest offset that the first batch may have.</param>
/// <param name="endOffset">No batch of the segment reaches this offset.</param>
/// <param name="map">Maps the same file, to read it in place where it is cached.</param>
internal sealed class BatchScanner(SegmentBytesReader read, int length, long nextOffset, long endOffset, SegmentBytesMapper? map = null)
    : IDisposable
{
    // How far behind the first intact batch the true end of a damaged batch is looked for: more than the batches of any usual topic.
    private const int BatchBytesSearched = 16 * 1024 * 1024;

    private readonly ScanBuffer _bytes = new(read, length, map);

    // The next segment may begin further away than the batches of one segment can reach.
    private readonly long _offsetLimit = nextOffset + Math.Min(endOffset - nextOffset, int.MaxValue + 1L);
    private int _epoch = -1;
    private int _doubtfulEnd;
    private bool _isHistoryContradicted;
    private bool _hasSeenGap;

    /// <summary>Where the next batch begins.</summary>
    public int Position { get; set; }

    /// <summary>The offset after the last intact batch, or after the last damage that was skipped.</summary>
    public long NextOffset { get; private set; } = nextOffset;

    /// <summary>The log end offset at a clean shutdown, or 0. It shows a damaged base offset in the last batch.</summary>
    public long CleanEnd { get; init; }

    /// <summary>Whether this is the end of a log that is not known to have gaps. One before the last batch alone is damage.</summary>
    public bool ExpectsNoGap { get; init; }

    /// <inheritdoc cref="ScanBuffer.WindowBytes"/>
    public int WindowBytes { init => _bytes.WindowBytes = value; }

    /// <summary>The leader epoch of an offset by the history of the log.</summary>
    public Func<long, EpochRange> EpochFrom { get; init; } = static _ => EpochRange.Unknown;

    /// <summary>Whether a last batch with a lower epoch counts as intact. Nothing can confirm it, and it may be acknowledged.</summary>
    public bool MayEndInLowerEpoch { get; init; }

    /// <summary>
    /// Visits batches from <paramref name="position"/> on until the end of the file or the first that is incomplete, damaged, or out of
    /// order. Returns the position after the last good one.
    /// </summary>
    public static int Scan(ISegmentFile file, int position, long nextOffset, long endOffset, BatchVisitor visit, long cleanEnd = 0)
    {
        using var scanner = new BatchScanner(file.ReadInto, file.FileLength, nextOffset, endOffset)
        {
            Position = position,
            CleanEnd = cleanEnd,
        };
        _ = scanner.TryScanToEnd(visit);
        return scanner.Position;
    }

    /// <summary>Visits every intact batch up to the end, and returns the damage between them.</summary>
    public DamagedRange[] ScanPastDamage(BatchVisitor? visit)
    {
        var ranges = new List<DamagedRange>();
        while (!TryScanToEnd(visit))
        {
            ranges.Add(SkipDamage());
        }

        return [.. ranges];
    }

    /// <summary>Visits intact batches; false when it stops before the end, with <see cref="Position"/> at the damage.</summary>
    public bool TryScanToEnd(BatchVisitor? visit) => TryScanTo(length, visit);

    /// <summary>As <see cref="TryScanToEnd"/> for the batches that begin before a position; reads little beyond them.</summary>
    public bool TryScanTo(int endPosition, BatchVisitor? visit)
    {
        _bytes.ReadAheadEnd = endPosition;
        int end = Math.Min(endPosition, length);
        while (Position < end)
        {
            _ = _bytes.At(Position, BatchHeader.BytesMax);
            if (!TryReadIntact(Position, out RecordBatchView batch))
            {
                return false;
            }

            // The visitor may wait, and a mapped batch must not be touched after a wait.
            (long first, long next, int epoch, int size) =
                (batch.BaseOffset, batch.NextOffset, batch.PartitionLeaderEpoch, batch.SizeInBytes);
            visit?.Invoke(batch, Position);
            Pass(first, next, epoch, size);
            PassOrdinary(end, visit);
        }

        return true;
    }

    /// <summary>Moves past the next batch if its checksum is known to be right. Only its header is read and checked.</summary>
    /// <param name="isKnown">Gets the position and the size of the batch.</param>
    public bool TrySkip(Func<int, int, bool> isKnown)
    {
        if (!TryPeekInOrder(Position, out BatchHeader header, out int epoch) || !isKnown(Position, header.SizeInBytes)) return false;
        if (OverlapsNextBatch(header, Position + header.SizeInBytes)) return false;

        Pass(header.BaseOffset, header.LastOffset + 1, epoch, header.SizeInBytes);
        return true;
    }

    /// <summary>Moves from the damage at <see cref="Position"/> to the next intact batch, or to the end when there is none.</summary>
    public DamagedRange SkipDamage()
    {
        int end = _doubtfulEnd > Position ? FindIntact(_doubtfulEnd) : FindEndOfDamage();
        long next = _bytes.TryPeek(end, out BatchHeader header, out _) ? header.BaseOffset : Math.Max(NextOffset, endOffset);
        var range = new DamagedRange(Position, end, NextOffset, next);
        Position = end;
        NextOffset = next;
        return range;
    }

    public void Dispose() => _bytes.Dispose();

    // The fast path: passes the batches in the window that the rules below would accept without a doubt, and leaves all others to those.
    // They have the epoch of the batch before them, and a gap before one is confirmed by the base offset of the next.
    private void PassOrdinary(int endPosition, BatchVisitor? visit)
    {
        ReadOnlySpan<byte> bytes = _bytes.HeldFrom(Position);
        (int known, long epochEnd) = EpochFrom(NextOffset);
        if (_isHistoryContradicted || (known >= 0 && known != _epoch)) return;

        long offsetsEnd = Math.Min(epochEnd, _offsetLimit);
        while (Position < endPosition && RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            (long first, long last) = (batch.BaseOffset, batch.LastOffset);
            bytes = bytes[batch.SizeInBytes..];
            if (batch.PartitionLeaderEpoch != _epoch || first < NextOffset || last < first || last >= offsetsEnd) return;
            if (first > NextOffset && !(BinaryPrimitives.TryReadInt64BigEndian(bytes, out long following) && following > last)) return;
            if (!batch.IsCrcValid()) return;

            visit?.Invoke(batch, Position);
            _hasSeenGap |= first > NextOffset;
            NextOffset = last + 1;
            Position += batch.SizeInBytes;

            // The visitor may have waited, and the kernel may have evicted mapped pages meanwhile.
            if (visit is not null) bytes = _bytes.HeldFrom(Position);
        }
    }

    private void Pass(long firstOffset, long next, int epoch, int size)
    {
        _isHistoryContradicted = ContradictsHistory(firstOffset, epoch);
        _hasSeenGap |= firstOffset > NextOffset;
        NextOffset = next;
        _epoch = epoch < 0 ? _epoch : epoch;
        Position += size;
    }

    // Records may contain bytes that look like a batch. So the damaged batch ends where its checksum comes out right (only its length was
    // damaged), else where its length says, and only without either at the first bytes that are an intact batch.
    private int FindEndOfDamage()
    {
        int start = Position;
        int declared = DeclaredEnd(start);
        int first = FindIntact(start + 1);
        int fallback = declared > 0 && (declared == length ? first == length : IsIntactBehindDamage(declared)) ? declared : first;
        if (_bytes.StoredChecksum(start) is not { } stored)
        {
            return fallback;
        }

        long searchEnd = Math.Max(fallback, (long)first + (fallback == declared ? 0 : BatchBytesSearched));
        uint checksum = 0;
        int summed = start + RecordBatchLayout.Attributes;
        for (int end = first; end <= searchEnd; end = FindIntact(end + 1))
        {
            checksum = _bytes.AppendChecksum(checksum, summed, end);
            summed = Math.Max(summed, end);
            if (checksum == stored) return end;
            if (end == length) break;
        }

        return fallback;
    }

    // Where the length field leads, whatever the rest of the header says; -1 when that is outside of the file.
    private int DeclaredEnd(int position)
    {
        ReadOnlySpan<byte> head = _bytes.At(position, RecordBatchLayout.Overhead);
        long size = head.Length < RecordBatchLayout.Overhead
            ? -1 : BinaryPrimitives.ReadInt32BigEndian(head[RecordBatchLayout.Length..]);
        long end = position + RecordBatchLayout.Overhead + size;
        return size > 0 && end <= length ? (int)end : -1;
    }

    private int FindIntact(int position)
    {
        for (; position < length && !_bytes.At(position, BatchHeader.BytesMax).IsEmpty; position++)
        {
            if (IsIntactBehindDamage(position)) return position;
        }

        return length;
    }

    // The damage held at least one offset.
    private bool IsIntactBehindDamage(int position) => TryReadIntact(position, out RecordBatchView batch) && batch.BaseOffset > NextOffset;

    private bool TryReadIntact(int position, out RecordBatchView batch)
    {
        batch = default;
        return TryPeekInOrder(position, out BatchHeader header, out _)
            && _bytes.TryReadIntact(position, header.SizeInBytes, out batch)
            && !OverlapsNextBatch(header, position + header.SizeInBytes);
    }

    private bool TryPeekInOrder(int position, out BatchHeader header, out int epoch)
        => _bytes.TryPeek(position, out header, out epoch)
            && AreOffsetsPossible(header, NextOffset)
            && IsEpochInOrder(header, epoch, position + header.SizeInBytes);

    // A batch that follows its predecessor without a gap is right even where the next segment begins too early.
    private bool AreOffsetsPossible(in BatchHeader header, long lowest)
        => header.BaseOffset >= lowest
            && header.LastOffset >= header.BaseOffset
            && (header.LastOffset < _offsetLimit || header.BaseOffset == lowest);

    // A base offset that was damaged upwards leaves a gap before its batch, and the next batch seems to go back. Compaction leaves gaps
    // too, so what follows the batch must tell the two apart. The first case that applies decides.
    //
    //      The batch                                                 Is its base offset damaged?
    //   1  has no gap before it                                      no
    //   2  is the last, and the end at a clean shutdown is known     if it would end there without the gap
    //   3  is the last                                               if the log should have no gap, and nothing else explains this one
    //   4  ends before the next, or no header follows it             no
    //   5  would overlap the next even without the gap               no, that of the next is
    //   6  would end where the next begins without the gap           yes
    //   7  would end before the next begins without the gap          its own or that of the next is, so both are skipped
    private bool OverlapsNextBatch(in BatchHeader header, int end)
    {
        if (header.BaseOffset == NextOffset) return false; // 1

        long endWithoutGap = NextOffset + (header.LastOffset - header.BaseOffset) + 1;
        bool isLast = end == length;

        // Otherwise the scan is looking for the end of earlier damage, which explains a gap.
        bool isAtPosition = end - header.SizeInBytes == Position;
        if (isLast && CleanEnd > 0) return endWithoutGap == CleanEnd; // 2
        if (isLast) return ExpectsNoGap && !_hasSeenGap && isAtPosition; // 3
        if (!_bytes.TryPeek(end, out BatchHeader next, out _) || next.BaseOffset > header.LastOffset) return false; // 4
        if (next.BaseOffset < endWithoutGap) return false; // 5
        if (next.BaseOffset == endWithoutGap) return true; // 6
        if (isAtPosition) _doubtfulEnd = end + next.SizeInBytes;
        return true; // 7
    }

    private bool ContradictsHistory(long offset, int epoch)
        => epoch != -1 && EpochFrom(offset).Epoch is >= 0 and var known && known != epoch;

    // An epoch is damaged when it alone contradicts the history or is out of order. Several batches that agree were written that way.
    // The history is trusted if it has the batch's offset, and the previous batch did not contradict it. The first case that applies
    // decides.
    //
    //      The epoch of the batch                                    Is it in order?
    //   1  is negative                                               if it is -1, which stands for no epoch
    //   2  is the one in the history                                 yes
    //   3  is the previous one, and the history is not trusted       yes
    //   4  contradicts a trusted history, and the next does not      no
    //   5  is below the previous one, and no batch follows           if MayEndInLowerEpoch
    //   6  is below the previous one                                 if the next is below the previous one too
    //   7  is above the next, which fits the previous one            if a third is at least as high, because then the next is damaged
    //   8  is any other                                              yes
    private bool IsEpochInOrder(in BatchHeader header, int epoch, int end)
    {
        if (epoch < 0) return epoch == -1; // 1

        int known = EpochFrom(header.BaseOffset).Epoch;
        bool isHistoryTrusted = known >= 0 && !_isHistoryContradicted;
        if (epoch == known) return true; // 2
        if (epoch == _epoch && !isHistoryTrusted) return true; // 3

        bool hasNext = _bytes.TryPeek(end, out BatchHeader next, out int nextEpoch) && AreOffsetsPossible(next, header.LastOffset + 1);
        bool nextContradictsHistory = hasNext && ContradictsHistory(next.BaseOffset, nextEpoch);
        bool nextFitsPrevious = hasNext && nextEpoch >= Math.Max(_epoch, 0);
        if (isHistoryTrusted && !nextContradictsHistory) return false; // 4
        if (epoch < _epoch && !hasNext) return MayEndInLowerEpoch; // 5
        if (epoch < _epoch) return nextEpoch < _epoch; // 6
        if (nextFitsPrevious && epoch > nextEpoch) return HasEpochOfAtLeast(end + next.SizeInBytes, epoch); // 7
        return true; // 8
    }

    private bool HasEpochOfAtLeast(int position, int lowest) => _bytes.TryPeek(position, out _, out int epoch) && epoch >= lowest;
}
