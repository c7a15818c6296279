using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Reading;

/// <summary>
/// Reads the aborted transactions of a log. It takes no lock, unless an index file turns out unreadable and is rebuilt from its segment.
/// So a caller that may wait must hold none of the log's locks.
/// </summary>
internal static class AbortedTransactionReader
{
    /// <summary>Those that overlap [from, to), in order of their markers. It may wait for the device.</summary>
    /// <exception cref="IOException">The log is closed, or an index cannot be rebuilt.</exception>
    public static List<AbortedTransaction> Read(LogState log, long from, long to) => Read(log, from, to, onlyCached: false)!;

    /// <summary>For a fetch, which gets <see cref="ReadStatus.Cold"/> or <see cref="ReadStatus.Failed"/> as from a read.</summary>
    public static ReadStatus TryRead(LogState log, long from, long to, bool onlyCached, out IReadOnlyList<AbortedTransaction> found)
    {
        found = [];
        try
        {
            if (Read(log, from, to, onlyCached) is not { } all) return ReadStatus.Cold;
            found = all;
            return ReadStatus.Ok;
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            StorageLog.ReadFailed(log.Environment.Logger, log.Directory, from, cause.Message);
            return ReadStatus.Failed;
        }
    }

    /// <summary>The transaction index of a segment in the format of its file.</summary>
    public static byte[] ReadIndexFile(LogState log, Segment segment)
    {
        TransactionIndex index = segment.Transactions;
        try
        {
            return index.ToBytes();
        }
        catch (IOException)
        {
            Rebuild(log, segment, index);
            return segment.Transactions.ToBytes();
        }
    }

    /// <summary>Makes the aborted transactions of a segment from its batches. The segment need not be in the log yet.</summary>
    public static void Replay(LogState log, Segment segment, TransactionIndex into, long nowMs)
    {
        ProducerStates states;
        lock (log.Lock) states = log.Producers.ReadBefore(segment.BaseOffset, nowMs, log.Config.ProducerExpirationMs);
        ProducerReplay.Run(states, log.Segments.All, states.EndOffset, segment.BaseOffset);
        ProducerReplay.Run(states, segment, position: 0, long.MaxValue, into);
    }

    /// <summary>Replaces an unreadable index, unless it has left the log meanwhile. Appends to its segment wait.</summary>
    public static void Rebuild(LogState log, Segment segment, TransactionIndex unreadable) => log.FilesLock.Rewrite(() =>
    {
        if (log.IsClosed || !log.Segments.Contains(segment) || segment.Transactions != unreadable) return;

        StorageLog.IndexesDamaged(log.Environment.Logger, segment.PathOf(SegmentName.LogSuffix));
        Action rebuild = () => segment.RebuildTransactions(index => Replay(log, segment, index, segment.LastUsedMs));
        if (segment == log.Segments.Active)
        {
            lock (log.Lock) rebuild();
        }
        else
        {
            rebuild();
        }

        // This has abandoned a flush in progress, whose checksum was that of the old index.
        lock (log.Lock)
        {
            if (!log.Flusher.IsBehind) log.Flusher.FlushSoon(log.Segments.Active.BaseOffset);
        }
    });

    // Null if it would have to wait, and may not.
    private static List<AbortedTransaction>? Read(LogState log, long from, long to, bool onlyCached)
    {
        List<AbortedTransaction> found = [];
        for (Segment? rebuilt = null; FindUnreadable(log, from, to, found, onlyCached) is var (segment, _);)
        {
            if (onlyCached) return null;

            // A truncation or a swap may have changed the file under the search.
            (Segment Segment, TransactionIndex Index)? unreadable = null;
            bool isOpen = log.FilesLock.TryRun(_ => unreadable = FindUnreadable(log, from, to, found, onlyCached: false));
            if (isOpen && unreadable is null) break;
            if (!isOpen || unreadable!.Value.Segment == rebuilt)
            {
                throw new IOException($"{segment.PathOf(SegmentName.TransactionIndexSuffix)} cannot be read.");
            }

            rebuilt = unreadable.Value.Segment;
            Rebuild(log, rebuilt, unreadable.Value.Index);
        }

        return found;
    }

    // Null if the list is complete.
    private static (Segment Segment, TransactionIndex Index)? FindUnreadable(
        LogState log, long from, long to, List<AbortedTransaction> found, bool onlyCached)
    {
        found.Clear();
        ReadOnlySpan<Segment> all = log.Segments.All;
        foreach (Segment segment in all[Math.Max(0, SegmentList.Floor(all, from))..])
        {
            TransactionIndex index = segment.Transactions;
            if (index.Collect(from, to, found, onlyCached) is not { } isComplete) return (segment, index);
            if (isComplete) break;
        }

        return null;
    }
}
