using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>
/// Syncs the logs that have no other replica about once a second, in at most 2% of the time. One pass covers all directories, and the
/// coordinators' logs come last, so that the records below a commit are on the disk before it. Thread-safe.
/// </summary>
internal sealed class SoleReplicaSyncs(
    IReadOnlyList<LogDirectory> directories, ConcurrentDictionary<TopicPartition, PartitionLog> logs, TimeProvider time)
{
    // A little less than a second, so that a tick which comes early is not skipped.
    private const long IntervalMsMin = 900;
    private const int MsPerSyncMs = 50;

    // The unused share of this time is saved, so that one slow sync, or the several of a log's first flush, do not widen the window.
    private const long SavedMsMax = 10_000;

    // Such a pass earns a pause of half a minute, in which the kernel writes everything anyway. The next continues where it ended.
    private const long PassMsMax = 600;

    // One stall of a disk must not stop the passes for hours.
    private const long PauseMsMax = 150_000;

    // Few disks write more than this in 2% of the time. Passes would then add CPU, and not keep the window short.
    private const long BytesPerMsMax = 16_000;

    private readonly Lock _lock = new();
    private long _nextPassMs = long.MinValue;
    private long _paidUntilMs = long.MinValue;
    private long _countedMs = time.MonotonicMs();

    // The directory of the step that runs.
    private LogEnvironment? _syncing;

    /// <summary>Call it about once a second, or more often. It does not block.</summary>
    public void Tick()
    {
        long nowMs = time.MonotonicMs();
        IEnumerable<Step> pass;
        lock (_lock)
        {
            // While a directory hangs, a sync of only the others would tear more transactions than the kernel's write-back does.
            if (nowMs < _nextPassMs || _syncing is { Failure: null }) return;
            if (TakeBytesPerMs(nowMs) > BytesPerMsMax)
            {
                _nextPassMs = nowMs + IntervalMsMin;
                return;
            }

            // Commits are counted first, so that the logs of their records are in this pass.
            Step[] commits = StepsOf(static unsynced => unsynced.OfCoordinators);
            PartitionLog[] ofCommits =
                [.. commits.SelectMany(static step => step.Names).Select(Find).OfType<PartitionLog>().Where(HasNoFlushSetting)];
            long commitsEnd = ofCommits.Sum(static log => log.LogEndOffset);
            Step[] records = StepsOf(static unsynced => unsynced.OfTopics, guardsCommits: ofCommits.Length > 0);
            if (records.Length + commits.Length == 0) return;
            pass = Pass(records, commits, hasLaterCommits: () => ofCommits.Sum(static log => log.LogEndOffset) != commitsEnd);

            // If this pass hangs in a directory that then fails, the others go on without it.
            _nextPassMs = nowMs + PauseMsMax;
        }

        Continue(pass.GetEnumerator(), nowMs);
    }

    // Each step is chosen when the one before it has ended.
    private IEnumerable<Step> Pass(Step[] records, Step[] commits, Func<bool> hasLaterCommits)
    {
        foreach (Step step in records) yield return step;
        foreach (Step step in commits) yield return step;

        // A sync takes the whole file, and so also the commits of records that have arrived after the sync of their own log.
        if (!hasLaterCommits()) yield break;
        foreach (Step step in StepsOf(static unsynced => unsynced.OfTopics, guardsCommits: true)) yield return step;
    }

    private PartitionLog? Find(TopicPartition name) => logs.GetValueOrDefault(name);

    private long TakeBytesPerMs(long nowMs)
    {
        long elapsedMs = Math.Max(nowMs - _countedMs, IntervalMsMin);
        _countedMs = nowMs;
        return directories.Sum(static directory => directory.Environment.Unsynced!.TakeAppendedBytes()) / elapsedMs;
    }

    private Step[] StepsOf(Func<UnsyncedLogs, ConcurrentQueue<TopicPartition>> queueOf, bool guardsCommits = false)
    {
        List<Step> steps = [];
        foreach (LogDirectory directory in directories)
        {
            if (directory.IsOffline) continue;
            ConcurrentQueue<TopicPartition> names = queueOf(directory.Environment.Unsynced!);
            if (!names.IsEmpty) steps.Add(new(directory.Environment, names, names.Count, guardsCommits));
        }

        return [.. steps];
    }

    private void Continue(IEnumerator<Step> steps, long beganMs)
    {
        long nowMs = time.MonotonicMs();
        if (nowMs - beganMs >= PassMsMax || !steps.MoveNext())
        {
            Pause(beganMs, nowMs);
            return;
        }

        Step step = steps.Current;
        lock (_lock) _syncing = step.Directory;
        step.Directory.Lane.Post(() =>
        {
            Run(step, beganMs);
            lock (_lock) _syncing = _syncing == step.Directory ? null : _syncing;
            Continue(steps, beganMs);
        });
    }

    private void Pause(long beganMs, long nowMs)
    {
        lock (_lock)
        {
            _paidUntilMs = Math.Min(Math.Max(_paidUntilMs, beganMs - SavedMsMax) + ((nowMs - beganMs) * MsPerSyncMs), nowMs + PauseMsMax);
            _nextPassMs = Math.Max(beganMs + IntervalMsMin, _paidUntilMs);
        }
    }

    private void Run(Step step, long beganMs)
    {
        for (int left = step.Count; left > 0 && time.MonotonicMs() - beganMs < PassMsMax; left--)
        {
            if (step.Directory.IsClosing || !step.Names.TryDequeue(out TopicPartition name)) return;
            if (Find(name) is { } log && log.Environment == step.Directory) Sync(log, step);
        }
    }

    private static void Sync(PartitionLog log, Step step)
    {
        log.Flusher.LeaveUnsynced();
        if (!log.IsSoleReplica || log.RecoveryPoint >= log.LogEndOffset) return;
        if (!step.GuardsCommits && !HasNoFlushSetting(log))
        {
            log.Flusher.ListAsUnsynced();
        }
        else if (log.Environment.Attempt("flush", log.DirectoryPath, log.Flush) is DiskFullException)
        {
            // The flush has ended at a side file of one segment, but the commits that follow may refer to later segments.
            log.Environment.Attempt("sync records", log.DirectoryPath, log.Flusher.SyncRecords);
        }
    }

    private static bool HasNoFlushSetting(PartitionLog log) => log.Config is { FlushMs: long.MaxValue, FlushMessages: long.MaxValue };

    /// <param name="Count">How many of the names were there when the step was chosen.</param>
    /// <param name="GuardsCommits">
    /// Whether this pass syncs commits. Only then are topics with a flush setting synced, or a group would skip new records after a power
    /// cut. Holding the commits back instead would leave the open transactions of other topics hanging.
    /// </param>
    private sealed record Step(LogEnvironment Directory, ConcurrentQueue<TopicPartition> Names, int Count, bool GuardsCommits);
}
