using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Directories;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>
/// Chooses the next log to compact: the dirtiest of those that are due. Any number of threads may request work, but one at a time compacts
/// a log. A damaged log is skipped until it is repaired, and one whose records cannot be parsed until the next start. A log on which a
/// round made no progress is skipped for log.cleaner.backoff.ms, or until the cleaner has backed off as a whole.
/// </summary>
internal sealed class LogCleaner(
    ConcurrentDictionary<TopicPartition, PartitionLog> logs, FutureLogs futures, Action<PartitionLog> writeCleaned, CleanerPace pace,
    ILogger logger)
{
    // Each such round has a thread and a table of keys.
    private const int SyncingRoundsMax = 16;

    private readonly Lock _lock = new();

    // Until when each is skipped.
    private readonly Dictionary<PartitionLog, long> _backedOff = [];

    // The logs that have a round, each with whether its table of keys is large.
    private readonly ConcurrentDictionary<PartitionLog, bool> _taken = new();

    /// <summary>How many logs can need compaction.</summary>
    public int CountCompactedLogs() => logs.Count(static entry => entry.Value.Config.IsCompacted);

    /// <summary>The number of rounds that other logs should not wait for: those in a stalled log directory or in a sync.</summary>
    public int CountStalledRounds() => _taken.Count(static entry => entry.Key.Disk.IsStalled)
        + Math.Min(SyncingRoundsMax, _taken.Count(static entry => !entry.Key.Disk.IsStalled && entry.Key.Compactor.IsSyncing));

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
        log = null;
        range = default;
        lock (_lock)
        {
            bool mayBeLarge = HasRoomForLargeTable(options);
            foreach ((TopicPartition name, PartitionLog candidate) in logs)
            {
                // A future log that already has a value must also receive the tombstone that deletes it.
                if (!candidate.Config.IsCompacted || futures.Find(name) is not null
                    || candidate.IsOffline || candidate.Disk.IsStalled || _taken.ContainsKey(candidate) || candidate.Compactor.IsUncleanable
                    || wallClockMs < _backedOff.GetValueOrDefault(candidate, long.MinValue) || candidate.Damage.IsKnown
                    || candidate.Compactor.Backoff.IsWaiting(wallClockMs))
                {
                    continue;
                }

                bool isReleased = candidate.Compactor.Held?.IsReleased(options.ReplicatedEnd(name), options.HoldMsMax, wallClockMs) == true;
                if (TryLook(candidate, wallClockMs, out CompactionRange found) && (mayBeLarge || !NeedsLargeTable(found, options))
                    && (isReleased || found.IsDue(candidate.Config)) && (log is null || found.DirtyRatio > range.DirtyRatio))
                {
                    log = candidate;
                    range = found;
                }
            }

            if (log is null)
            {
                _backedOff.Clear();
                return false;
            }

            _taken[log] = NeedsLargeTable(range, options);
            return true;
        }
    }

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
        Exception? trouble =
            log.Environment.Attempt("compaction", log.DirectoryPath, () => isDone = Clean(log, range, options, wallClockMs));
        NoteEnd(log, trouble, wallClockMs);
        return trouble is null && isDone;
    }

    private static void NoteEnd(PartitionLog log, Exception? trouble, long wallClockMs) =>
        log.Compactor.Backoff.OnRoundEnded(trouble is not (null or ObjectDisposedException), wallClockMs, trouble is DiskFullException);

    private bool Clean(PartitionLog log, in CompactionRange range, CleanerOptions options, long wallClockMs)
    {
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
            StorageLog.Uncleanable(logger, log.DirectoryPath, cause.Message);
            log.Compactor.IsUncleanable = true;
            return false;
        }

        writeCleaned(log);
        StorageLog.Compacted(logger, log.DirectoryPath, range.FirstDirty, keys.LatestOffset + 1, before, log.SizeBytes);
        return true;
    }
}
