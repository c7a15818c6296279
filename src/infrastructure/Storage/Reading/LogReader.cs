using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Reading;

/// <summary>Reads of one log. Takes no lock: it sees the published segments and what each of them has published.</summary>
internal sealed class LogReader(SegmentList segments, MissingBatches? missing = null, HeapReadBudget? heapReads = null)
{
    // Fewer bytes cost less when they are read together with the headers that lead to them.
    public const int SentFromFileMin = 16 * 1024;

    private long _doubtedOffset = -1;

    /// <summary>Makes the next read at an offset check its batches, even if they count as verified.</summary>
    public void Doubt(long offset) => Volatile.Write(ref _doubtedOffset, offset);

    /// <summary>
    /// Whole batches from the one that contains <paramref name="offset"/> on, all of them ending before <paramref name="endOffset"/>, at
    /// most <paramref name="bytesMax"/> bytes; with <paramref name="atLeastOneBatch"/> the first one even if it is larger. With
    /// <paramref name="isToSend"/> the limit alone ends the bytes, a part of a batch may be the last of them, and many stay in the file.
    /// </summary>
    public LogSlice Read(long offset, int bytesMax, long endOffset, bool atLeastOneBatch, bool isToSend, bool onlyCached = false)
    {
        while (true)
        {
            ReadOnlySpan<Segment> all = segments.All;
            LogSlice slice = LogSlice.Empty;
            bool isFound = false;
            for (int at = Math.Max(0, SegmentList.Floor(all, offset)); at < all.Length && all[at].BaseOffset < endOffset && !isFound; at++)
            {
                if (onlyCached && all[at].ReadyIndexSearch is null)
                {
                    return LogSlice.Cold;
                }

                SegmentEnd end = all[at].End;
                using var walk = new BatchWalk(all[at], end.SizeBytes) { OnlyCached = onlyCached, HeapReads = isToSend ? heapReads : null };
                isFound = TryRead(walk, end, offset, bytesMax, endOffset, atLeastOneBatch, isToSend, out slice);
                if (walk.IsCold)
                {
                    slice.Lease.Dispose();
                    return LogSlice.Cold;
                }

                // A segment without the batch may have been replaced and its file deleted; moving on to the next segment would skip
                // records.
                if (slice.Length == 0 && segments.All != all)
                {
                    break;
                }
            }

            if (slice.Length > 0 || segments.All == all)
            {
                return slice;
            }
        }
    }

    /// <summary>Where the segment that holds an offset ends: at the next one, or at the end of the log.</summary>
    public long UpperBoundAt(long offset, long logEndOffset)
    {
        ReadOnlySpan<Segment> all = segments.All;
        int next = SegmentList.Floor(all, offset) + 1;
        return next < all.Length ? all[next].BaseOffset : logEndOffset;
    }

    public bool HasAbortedTransactionsFrom(long offset)
    {
        ReadOnlySpan<Segment> all = segments.All;
        for (int at = all.Length - 1; at >= 0; at--)
        {
            if (all[at].Transactions.LastMarkerOffset >= offset) return true;
            if (all[at].BaseOffset <= offset) break;
        }

        return false;
    }

    // A last batch whose base offset was damaged downwards looks like a gap that compaction has left.
    private static void CheckEnd(BatchWalk walk, long offset, int sizeBytes)
    {
        if (walk.IsCold || sizeBytes == 0 || walk.NextPosition < sizeBytes) return;
        if (!ReadCheck.IsIntact(walk, offset, walk.Position, sizeBytes, isDoubted: true) && walk.TryBlock()) walk.Segment.FindDamage();
        walk.At(sizeBytes);
    }

    // False when the segment has no batch from the offset on, and the next segment must be read.
    private bool TryRead(
        BatchWalk walk, SegmentEnd end, long offset, int bytesMax, long endOffset, bool atLeastOneBatch, bool isToSend, out LogSlice slice)
    {
        Segment segment = walk.Segment;
        slice = LogSlice.Empty;
        bool isFound = SegmentSearch.TryFindBatch(walk, offset);
        if (!isFound && offset < end.NextOffset && !segment.Damage.HasOffset(offset)) CheckEnd(walk, offset, end.SizeBytes);
        if (!isFound && offset < end.NextOffset && missing?.IsSuspect(segment, offset) == true && walk.TryBlock()) missing.Check(segment);
        if (segment.Damage.HasOffset(Math.Max(offset, segment.BaseOffset)))
        {
            slice = LogSlice.Corrupt;
            return true;
        }

        if (!isFound)
        {
            // The segment may have been truncated or deleted since its end was read.
            bool isCorrupt = walk.NextPosition < Math.Min(end.SizeBytes, segment.SizeBytes) && !segment.IsClosed;
            slice = isCorrupt ? LogSlice.Corrupt : LogSlice.Empty;
            return isCorrupt;
        }

        int start = walk.Position;
        int firstSize = walk.Current.SizeInBytes;
        int stop = end.SizeBytes;
        if (endOffset < end.NextOffset)
        {
            stop = walk.Current.LastOffset >= endOffset ? start : SegmentSearch.TryFindBatch(walk, endOffset) ? walk.Position : stop;
        }

        stop = Math.Min(stop, segment.Damage.NextFrom(start));
        int available = stop - start;
        if (available > bytesMax)
        {
            if (walk.OnlyCached && !isToSend && !walk.MayUse(start, bytesMax)) return true;

            int whole = firstSize >= bytesMax ? start : isToSend
                ? start + bytesMax : SegmentSearch.WholeBatchesEnd(segment, start, start + bytesMax);
            stop = whole > start ? whole : atLeastOneBatch || firstSize == bytesMax ? Math.Min(stop, start + firstSize) : start;
        }

        bool isDoubted = offset == Volatile.Read(ref _doubtedOffset);
        bool isIntact = stop == start || ReadCheck.IsIntact(walk, offset, start, stop, isDoubted);
        if (!isIntact && !walk.TryBlock()) return true;
        if (isDoubted) Doubt(-1);
        if (!isIntact)
        {
            SegmentDamage known = segment.Damage;
            segment.FindDamage();
            if (segment.Damage != known) return TryRead(walk.At(0), end, offset, bytesMax, endOffset, atLeastOneBatch, isToSend, out slice);
        }

        slice = Take(walk, start, stop - start, atLeastOneBatch, isToSend) with { AvailableBytes = available, Segment = segment };
        return true;
    }

    // The check has just read the bytes or found them cached, so they are not loaded again for the sender.
    // A response holds its files and copies until the client has read it. When both are short, it gets the records of one partition.
    private static LogSlice Take(BatchWalk walk, int start, int length, bool isNeeded, bool isToSend)
    {
        Segment segment = walk.Segment;
        bool areCopiesShort = walk.HeapReads?.IsSpent == true;
        bool prefersFile = isToSend && length >= (areCopiesShort ? 1 : SentFromFileMin);
        if (prefersFile && (isNeeded || !segment.AreDescriptorsShort) && walk.MayUse(start, length)
            && segment.TryHold(out SafeFileHandle file, out SegmentLease held))
        {
            return new LogSlice(ReadStatus.Ok, default, held, segment.BaseOffset, start) { File = file, Length = length };
        }

        return length > 0 && !walk.IsCold && (isNeeded || !areCopiesShort)
            && walk.TryTake(start, length, out ReadOnlyMemory<byte> bytes, out SegmentLease lease)
            ? new LogSlice(ReadStatus.Ok, bytes, lease, segment.BaseOffset, start) : LogSlice.Empty;
    }
}
