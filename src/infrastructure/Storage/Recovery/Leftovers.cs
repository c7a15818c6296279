using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>Completes or undoes the deletions and segment swaps that the last run had begun in the directory of a log.</summary>
internal static class Leftovers
{
    /// <summary>Returns the names of the files that stay.</summary>
    public static string[] Clear(IFileStore store, string directory)
    {
        string[] names = store.FileNames(directory);
        if (RemoveLeftovers(store, directory, names)) names = store.FileNames(directory);
        HashSet<long> segments = [.. SegmentName.OffsetsIn(names, SegmentName.LogSuffix)];
        string[] orphans = Array.FindAll(
            names, name => IsIndex(name) && SegmentName.TryParseOffset(name, out long offset) && !segments.Contains(offset));
        foreach (string name in orphans) store.Delete(Path.Combine(directory, name));
        return [.. names.Except(orphans)];
    }

    // Removes deleted files, undoes a compaction that had not reached its swap, and finishes one that had.
    private static bool RemoveLeftovers(IFileStore store, string directory, string[] names)
    {
        long firstCleaned = long.MaxValue;
        bool changed = false;
        foreach (string name in names)
        {
            bool cleaned = name.EndsWith(SegmentName.CleanedSuffix, StringComparison.Ordinal);
            if (cleaned && SegmentName.TryParseOffset(name, out long offset))
            {
                firstCleaned = Math.Min(firstCleaned, offset);
            }

            bool deleted = name.EndsWith(SegmentName.DeletedSuffix, StringComparison.Ordinal)
                && !name.EndsWith(SegmentName.ChecksumSuffix, StringComparison.Ordinal) && name != RecoveryState.FileName;
            if (cleaned || (deleted && !SegmentName.TryParse(name, UnflushedEnds.Suffix, out _)))
            {
                store.Delete(Path.Combine(directory, name));
                changed = true;
            }
        }

        string[] swaps = [.. names.Where(name => name.EndsWith(SegmentName.SwapSuffix, StringComparison.Ordinal))];
        string[] valid = [.. swaps.Where(name => SegmentName.TryParseOffset(name, out long offset) && offset < firstCleaned)];
        foreach (string name in swaps.Except(valid))
        {
            store.Delete(Path.Combine(directory, name));
        }

        FinishSwap(store, directory, names, valid);
        return changed || swaps.Length > 0;
    }

    private static void FinishSwap(IFileStore store, string directory, string[] names, string[] swaps)
    {
        long from = long.MaxValue;
        long to = long.MinValue;
        foreach (string name in swaps.Where(name =>
            name.EndsWith(SegmentName.LogSuffix + SegmentName.SwapSuffix, StringComparison.Ordinal)))
        {
            _ = SegmentName.TryParseOffset(name, out long baseOffset);
            from = Math.Min(from, baseOffset);
            long next = baseOffset;
            using ISegmentFile file = store.OpenSegment(Path.Combine(directory, name));
            BatchScanner.Scan(
                file, 0, baseOffset, long.MaxValue, (in Protocol.Records.RecordBatchView batch, int _) => next = batch.NextOffset);
            to = Math.Max(to, next);
        }

        foreach (string name in names)
        {
            bool replaced = SegmentName.TryParseOffset(name, out long offset)
                && offset >= from
                && offset < to
                && (SegmentName.TryParse(name, SegmentName.LogSuffix, out _) || IsIndex(name));
            if (replaced)
            {
                store.Delete(Path.Combine(directory, name));
            }
        }

        foreach (string name in swaps)
        {
            string path = Path.Combine(directory, name);
            store.Rename(path, path[..^SegmentName.SwapSuffix.Length]);
        }
    }

    private static bool IsIndex(string name)
        => SegmentName.TryParse(name, SegmentName.OffsetIndexSuffix, out _)
            || SegmentName.TryParse(name, SegmentName.TimeIndexSuffix, out _)
            || SegmentName.TryParse(name, SegmentName.TransactionIndexSuffix, out _)
            || SegmentName.TryParse(name, SegmentName.ChecksumSuffix, out _);
}
