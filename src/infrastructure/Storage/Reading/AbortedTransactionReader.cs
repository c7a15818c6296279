using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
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
    /// <param name="only">Leaves out those whose marker is in another segment, so that no other index has to be readable.</param>
    /// <exception cref="IOException">The log is closed, or an index cannot be rebuilt.</exception>
    public static List<AbortedTransaction> Read(LogState log, long from, long to, Segment? only = null) =>
        Read(log, from, to, only, onlyCached: false)!;

    /// <summary>For a fetch, which gets <see cref="ReadStatus.Cold"/> or <see cref="ReadStatus.Failed"/> as from a read.</summary>
    public static ReadStatus TryRead(LogState log, long from, long to, bool onlyCached, out IReadOnlyList<AbortedTransaction> found)
    {
        found = [];
        try
        {
            if (Read(log, from, to, only: null, onlyCached) is not { } all) return ReadStatus.Cold;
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
    /// <exception cref="IOException">It can neither be read nor rebuilt.</exception>
    public static byte[] ReadIndexFile(LogState log, Segment segment) =>
        TryMakeReadable(log, segment) ? segment.Transactions.ToBytes() : throw new DamagedSegmentException(DescribeUnreadable(segment));

    /// <summary>Checks the whole transaction index of a segment, and rebuilds it if it has to. False if it stays unreadable.</summary>
    public static bool TryMakeReadable(LogState log, Segment segment)
    {
        TransactionIndex index = segment.Transactions;
        if (index.IsReadable()) return true;

        Rebuild(log, segment, index);
        return segment.Transactions != index;
    }

    /// <summary>Makes the aborted transactions of a segment from its batches. The segment need not be in the log yet.</summary>
    /// <returns>Whether it saw every batch since a snapshot or offset 0.</returns>
    public static bool Replay(LogState log, Segment segment, TransactionIndex into, long wallClockMs)
    {
        ProducerStates states;
        lock (log.Lock) states = log.Producers.ReadBefore(segment.BaseOffset, wallClockMs, log.Config.ProducerExpirationMs);
        long from = states.EndOffset;
        Segment[] all = log.Segments.All.ToArray();
        ProducerReplay.Run(states, all, from, segment.BaseOffset);
        ProducerReplay.Run(states, segment, position: 0, long.MaxValue, into);
        return SegmentList.Floor(all, from) is >= 0 and var first && segment.Damage.IsEmpty
            && all.Skip(first).TakeWhile(earlier => earlier.BaseOffset < segment.BaseOffset).All(static earlier => earlier.Damage.IsEmpty);
    }

    /// <summary>
    /// Replaces an unreadable index if a replay gives the same entries, and it has not left the log meanwhile. Appends to its segment wait.
    /// </summary>
    public static void Rebuild(LogState log, Segment segment, TransactionIndex unreadable)
    {
        if (unreadable.HasFailedRebuild) return;
        log.FilesLock.Rewrite(() =>
        {
            if (log.IsClosed || !log.Segments.Contains(segment) || segment.Transactions != unreadable) return;
            if (unreadable.HasFailedRebuild) return;

            StorageLog.IndexesDamaged(log.Environment.Logger, segment.PathOf(SegmentName.LogSuffix));
            if (segment == log.Segments.Active)
            {
                lock (log.Lock) ReplaceIfRight(log, segment, unreadable);
            }
            else
            {
                ReplaceIfRight(log, segment, unreadable);
            }

            if (unreadable.HasFailedRebuild)
            {
                StorageLog.ReadFailed(log.Environment.Logger, log.Directory, segment.BaseOffset, DescribeUnreadable(segment));
            }

            log.NoteReplay();

            // This has abandoned a flush in progress, which must not complete the files of the old index.
            lock (log.Lock)
            {
                if (!log.Flusher.IsBehind) log.Flusher.FlushSoon(log.Segments.Active.BaseOffset);
            }
        });
    }

    // A replay that misses a marker, or the start of a transaction, would make aborted records committed. No checksum covers what a
    // truncation has left of an unreadable block, and compaction changes what a replay gives. There it must have missed nothing.
    private static void ReplaceIfRight(LogState log, Segment segment, TransactionIndex old) =>
        old.HasFailedRebuild = !segment.TryRebuildTransactions(index =>
        {
            bool isWhole = Replay(log, segment, index, segment.LastUsedMs);
            bool isEqual = !old.IsIncomplete && index.Count == old.Count && index.Checksum == old.Checksum;
            return isEqual || (isWhole && (old.IsIncomplete || log.Config.IsCompacted || log.Gaps.IsSet));
        });

    private static string DescribeUnreadable(Segment segment) =>
        $"{segment.PathOf(SegmentName.TransactionIndexSuffix)} cannot be read, and a replay of the segment does not confirm it. "
        + (segment.Damage.IsEmpty
            ? "It is rebuilt at the next start."
            : "The segment is damaged too, and needs a repair from another replica. A restart without one may expose aborted records.");

    // Null if it would have to wait, and may not.
    private static List<AbortedTransaction>? Read(LogState log, long from, long to, Segment? only, bool onlyCached)
    {
        List<AbortedTransaction> found = [];
        for (Segment? rebuilt = null; FindUnreadable(log, from, to, only, found, onlyCached) is var (segment, _);)
        {
            if (onlyCached) return null;

            // A truncation or a swap may have changed the file under the search.
            (Segment Segment, TransactionIndex Index)? unreadable = null;
            bool isOpen = log.FilesLock.TryRun(_ => unreadable = FindUnreadable(log, from, to, only, found, onlyCached: false));
            if (isOpen && unreadable is null) break;
            if (!isOpen || unreadable!.Value.Segment == rebuilt)
            {
                throw new DamagedSegmentException(DescribeUnreadable(segment));
            }

            rebuilt = unreadable.Value.Segment;
            Rebuild(log, rebuilt, unreadable.Value.Index);
        }

        return found;
    }

    // Null if the list is complete.
    private static (Segment Segment, TransactionIndex Index)? FindUnreadable(
        LogState log, long from, long to, Segment? only, List<AbortedTransaction> found, bool onlyCached)
    {
        found.Clear();
        ReadOnlySpan<Segment> all = only is null ? log.Segments.All : new(in only);
        foreach (Segment segment in all[Math.Max(0, SegmentList.Floor(all, from))..])
        {
            TransactionIndex index = segment.Transactions;
            if (index.Collect(from, to, found, onlyCached) is not { } isComplete) return (segment, index);
            if (isComplete) break;
        }

        return null;
    }
}
