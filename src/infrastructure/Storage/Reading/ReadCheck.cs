using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Reading;

/// <summary>Checks the batches that a read is about to return, unless <see cref="VerifiedBytes"/> covers them.</summary>
internal static class ReadCheck
{
    // So few that they are still in the processor's cache when their checksum is computed.
    private const int WindowBytes = 128 * 1024;

    // To check a smaller batch again costs less than the calls that skip it.
    private const int SkippedBytesMin = 32 * 1024;

    /// <summary>False when the segment has to be searched for damage, or when the walk has become cold.</summary>
    /// <param name="walk">The walk that found the bytes.</param>
    /// <param name="offset">The requested offset.</param>
    /// <param name="start">Where the bytes begin.</param>
    /// <param name="stop">Where they end; a batch that reaches beyond it is checked as a whole.</param>
    /// <param name="isDoubted">Whether to check them even if they count as verified.</param>
    public static bool IsIntact(BatchWalk walk, long offset, int start, int stop, bool isDoubted)
    {
        Segment segment = walk.Segment;

        // A walk that may not wait asks the page cache when it takes the bytes, and is repeated by one that may.
        if (!isDoubted && segment.Verified.Covers(start, stop) && (walk.OnlyCached || segment.IsCached(start, stop - start))) return true;

        // From an earlier batch on: no checksum covers a base offset, so only the batch before it shows that it is damaged. And a batch
        // whose base offset was damaged downwards may have been skipped on the way to the start.
        int from = walk.IndexEntryFor(Math.Max(offset - 1, segment.BaseOffset)).Position;
        from = from > start || segment.Damage.Skip(from) > from || segment.Damage.NextFrom(from) < start ? start : from;
        if (!segment.PrepareScan(from, stop - from, mayBlock: !walk.OnlyCached) && !walk.TryBlock()) return false;
        if (!walk.At(from).MoveNext()) return false;

        long firstOffset = from == 0 ? segment.BaseOffset : walk.Current.BaseOffset;
        SegmentBytesMapper? map = walk.OnlyCached ? segment.TryMap : null;
        using var scanner = new BatchScanner(walk.ReadInto, segment.SizeBytes, firstOffset, segment.End.NextOffset, map)
        {
            Position = from,
            WindowBytes = WindowBytes,
            EpochFrom = segment.EpochFrom,
        };
        if (!isDoubted && walk.Current.SizeInBytes >= SkippedBytesMin) SkipVerified(scanner, segment, stop);
        int checkedFrom = scanner.Position;
        if (!scanner.TryScanTo(stop, visit: null) || walk.IsCold) return false;

        if (scanner.Position > checkedFrom) segment.Verified.Add(checkedFrom, scanner.Position);
        segment.EndScan(scanner.Position);
        walk.HasChecked = true;
        return true;
    }

    // A consumer's last fetch has checked the batch before the start, and often the first one. Each may be as large as a whole fetch.
    private static void SkipVerified(BatchScanner scanner, Segment segment, int stop)
    {
        while (scanner.Position < stop)
        {
            if (!scanner.TrySkip(IsVerified)) return;
        }

        bool IsVerified(int position, int size) =>
            size >= SkippedBytesMin && segment.Verified.Covers(position, position + size) && segment.IsCached(position, size);
    }
}
