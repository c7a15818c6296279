using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Directories;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>
/// Chooses the next log to compact: of those that are due, in turn the one with the highest dirty ratio and the one with the most dirty
/// bytes. Any number of threads may request work, but one at a time compacts a log. A damaged log is skipped until it is repaired, and
/// one whose records cannot be parsed until the next start. A log on which a round made no progress is skipped for
/// log.cleaner.backoff.ms, or until the cleaner has backed off as a whole.
/// </summary>
internal sealed class LogCleaner(
    ConcurrentDictionary<TopicPartition, PartitionLog> logs, FutureLogs futures, Action<PartitionLog> writeCleaned, CleanerPace pace,
    ILogger logger)
{
    private const string Work = "compaction";

    // Each such round has a thread and a table of keys.
    private const int SyncingRoundsMax = 16;

    // A search costs as much as many small rounds. It is repeated after this time, so that a log that has become dirty gets its place.
    private const long SearchAgeMsMax = 5_000;

    private readonly Lock _lock = new();

    // The logs that were due at the last search and have not had their turn, the next one last.
    private readonly List<Found> _found = [];

    // Until when each is skipped.
    private readonly Dictionary<PartitionLog, long> _backedOff = [];

    // The logs that have a round, each with whether its table of keys is large.
    private readonly ConcurrentDictionary<PartitionLog, bool> _taken = new();

    /// <summary>When the cleaner last looked for work; null before the first time.</summary>
    public Search? LastSearch { get; private set; }

    /// <summary>How many logs can need compaction.</summary>
    public int CountCompactedLogs() => logs.Count(static entry => entry.Value.Config.IsCompacted);

    /// <summary>The number of rounds that other logs should not wait for: those in a stalled log directory or in a sync.</summary>
    public int CountStalledRounds() => _taken.Count(static entry => entry.Key.Disk.IsStalled)
        + Math.Min(SyncingRoundsMax, _taken.Count(static entry => !entry.Key.Disk.IsStalled && entry.Key.Compactor.IsSyncing));

    /// <summary>Takes the place of <see cref="CleanNext"/> while no log is compacted.</summary>
    public void NoteIdle(long wallClockMs)
    {
        foreach ((_, PartitionLog log) in logs) ForgetFailure(log);
        lock (_lock) _found.Clear();
        LastSearch = new(wallClockMs, DirtyRatioMax: 0);
    }

    /// <summary>Runs one round that makes progress. Returns false when no log is due and the cleaner should back off.</summary>
    /// <exception cref="OperationCanceledException">The broker stops.</exception>
    public bool CleanNext(CleanerOptions options, long wallClockMs)
    {
        (pace.BytesPerSecondMax, pace.Threads) = (options.BytesPerSecondMax, options.Threads);
        bool hasProgress = false;
        while (!hasProgress && TryTake(options, wallClockMs, out PartitionLog? log, out CompactionRange range))
        {
            try
            {
                hasProgress = TryClean(log, range, options, wallClockMs);
            }
            finally
            {
                pace.EndTurn(log.Compactor);
                lock (_lock)
                {
                    _taken.TryRemove(log, out _);
                    _backedOff.Remove(log);
                    if (!hasProgress) _backedOff[log] = Deadlines.After(wallClockMs, Math.Max(1, options.BackoffMs));
                }
            }
        }

        return hasProgress;
    }

    private bool TryTake(CleanerOptions options, long wallClockMs, [NotNullWhen(true)] out PartitionLog? log, out CompactionRange range)
    {
        lock (_lock)
        {
            bool isRecent = LastSearch is { } last && Math.Abs(wallClockMs - last.WallClockMs) < SearchAgeMsMax;
            if (isRecent && TryTakeFound(options, wallClockMs, out log, out range)) return true;
            FindDue(options, wallClockMs);
            if (TryTakeFound(options, wallClockMs, out log, out range)) return true;
            _backedOff.Clear();
            return false;
        }
    }

    private void FindDue(CleanerOptions options, long wallClockMs)
    {
        List<Found> due = [];
        double dirtyRatioMax = 0;
        foreach ((_, PartitionLog log) in logs)
        {
            if (IsDue(log, options, wallClockMs, out CompactionRange range)) due.Add(new(log, range));
            dirtyRatioMax = Math.Max(dirtyRatioMax, range.DirtyRatio);
        }

        // By the ratio alone, thousands of tiny logs that were never compacted would all come before a busy one.
        var byRatio = due.OrderByDescending(static found => found.Range.DirtyRatio);
        var byBytes = due.OrderByDescending(static found => found.Range.DirtyBytes);
        _found.Clear();
        _found.AddRange(byRatio.Zip(byBytes).SelectMany(static pair => (Found[])[pair.First, pair.Second]).Distinct());
        _found.Reverse();
        LastSearch = new(wallClockMs, dirtyRatioMax);
    }

    // Anything may have happened to a log since the search, so it is looked at again. One that lacks room for its table keeps its place.
    private bool TryTakeFound(
        CleanerOptions options, long wallClockMs, [NotNullWhen(true)] out PartitionLog? log, out CompactionRange range)
    {
        bool mayBeLarge = HasRoomForLargeTable(options);
        for (int at = _found.Count - 1; at >= 0; at--)
        {
            (log, range) = _found[at];
            if (!mayBeLarge && NeedsLargeTable(range, options)) continue;
            _found.RemoveAt(at);
            if (!IsDue(log, options, wallClockMs, out range) || (!mayBeLarge && NeedsLargeTable(range, options))) continue;
            _taken[log] = NeedsLargeTable(range, options);
            return true;
        }

        (log, range) = (null, default);
        return false;
    }

    private bool IsDue(PartitionLog log, CleanerOptions options, long wallClockMs, out CompactionRange range)
    {
        range = default;
        if (!IsAvailable(log, wallClockMs) || !TryLook(log, wallClockMs, out range)) return false;
        bool isReleased = log.Compactor.Held is { } held && held.IsReleased(
            options.ReplicatedEnd(log.TopicPartition), options.HoldMsMax, log.ReadClock(wallClockMs).For(options.HoldMsMax));
        if (isReleased || range.IsDue(log.Config)) return true;
        ForgetFailure(log);
        return false;
    }

    // Also keeps the finding of a log right that gets no round.
    private bool IsAvailable(PartitionLog log, long wallClockMs)
    {
        if (!log.Config.IsCompacted || log.IsOffline || log.IsClosed)
        {
            ForgetFailure(log);
            return false;
        }

        if (log.Compactor.UncleanableReason is { } reason)
        {
            const string Cause = "a batch cannot be parsed; it is tried again only after a restart";
            bool isDue = log.Environment.Failing.Note(Work, log.DirectoryPath, Cause, FailureTraits.Unexpected);
            if (isDue) StorageLog.Uncleanable(logger, log.DirectoryPath, reason);
            return false;
        }

        // A future log that already has a value must also receive the tombstone that deletes it.
        return futures.Find(log.TopicPartition) is null && !log.Disk.IsStalled && !_taken.ContainsKey(log) && !log.Damage.IsKnown
            && wallClockMs >= _backedOff.GetValueOrDefault(log, long.MinValue) && !log.Compactor.Backoff.IsWaiting(wallClockMs);
    }

    private static void ForgetFailure(PartitionLog log) => log.Environment.Failing.Forget(Work, log.DirectoryPath);

    // The small tables of all rounds that wait for a sync fit into one thread's share of the buffer.
    private static bool NeedsLargeTable(in CompactionRange range, CleanerOptions options) =>
        (range.FirstUncleanable - range.FirstDirty) / options.LoadFactor * KeyOffsets.SlotBytes
            > options.DedupeBufferBytes / options.Threads / SyncingRoundsMax;

    // One for each thread, and a spare one while a sync is slow. A busy disk must not multiply the cleaner's memory.
    private bool HasRoomForLargeTable(CleanerOptions options)
    {
        PartitionLog[] large =
            [.. _taken.Where(static round => round.Value && !round.Key.Disk.IsStalled).Select(static round => round.Key)];
        return large.Length < options.Threads + (Array.Exists(large, static log => log.Compactor.IsSyncSlow) ? 1 : 0);
    }

    private static bool TryLook(PartitionLog log, long wallClockMs, out CompactionRange range)
    {
        CompactionRange found = default;
        Exception? trouble = log.Environment.Attempt(
            "check for compaction", log.DirectoryPath, () => found = log.Compactor.RangeAt(wallClockMs));
        if (trouble is not null) NoteEnd(log, trouble, wallClockMs);
        range = found;
        return trouble is null;
    }

    // False when the round achieved nothing.
    private bool TryClean(PartitionLog log, CompactionRange range, CleanerOptions options, long wallClockMs)
    {
        bool isDone = false;
        string path = log.DirectoryPath;
        Exception? trouble = log.Environment.Attempt(Work, path, log, taken => isDone = Clean(taken, range, options, wallClockMs));
        if (log.IsClosed) log.Environment.Failing.Forget(Work, path);
        NoteEnd(log, trouble, wallClockMs);
        return trouble is null && isDone;
    }

    private static void NoteEnd(PartitionLog log, Exception? trouble, long wallClockMs) =>
        log.Compactor.Backoff.OnRoundEnded(trouble is not (null or ObjectDisposedException), wallClockMs, trouble is DiskFullException);

    private bool Clean(PartitionLog log, in CompactionRange range, CleanerOptions options, long wallClockMs)
    {
        // A round comes first, or a busy log with a short lag would only ever be rolled.
        if (range.IsRollDue && !range.NeedsRound(log.Config)) return log.Compactor.Deadline.TryRoll(wallClockMs);
        long before = log.SizeBytes;
        var keys = new KeyOffsets(
            options.DedupeBufferBytes / options.Threads, options.LoadFactor, range.FirstUncleanable - range.FirstDirty);
        try
        {
            if (!log.Compactor.Run(range, keys, options, pace, wallClockMs))
            {
                return false;
            }
        }
        catch (Exception cause) when (log.IsClosed && (FileErrors.IsFileFailure(cause) || cause is DamagedSegmentException))
        {
            // The log was deleted under the round, and its directory has another name now.
            return false;
        }
        catch (DamagedSegmentException)
        {
            log.Damage.Report();
            return false;
        }
        catch (RecordFormatException cause)
        {
            log.Compactor.UncleanableReason = cause.Message;
            return false;
        }

        writeCleaned(log);
        StorageLog.Compacted(logger, log.DirectoryPath, range.FirstDirty, keys.LatestOffset + 1, before, log.SizeBytes);
        return true;
    }

    private sealed record Found(PartitionLog Log, CompactionRange Range);

    /// <param name="DirtyRatioMax">The largest among the logs that could have been taken.</param>
    public sealed record Search(long WallClockMs, double DirtyRatioMax);
}
