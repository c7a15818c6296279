using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// The periodic work of a log store: checkpoints, retention, delayed deletions, rest for idle logs. One thread at a time.
/// </summary>
internal sealed class Housekeeping(
    LogStoreOptions options, IReadOnlyList<LogDirectory> directories, ConcurrentDictionary<TopicPartition, PartitionLog> logs,
    long startedMs)
{
    private const long RestAfterTroubleMs = 10 * 60_000;

    // Logs that do not change are looked at in rounds, which come more rarely the more logs there are: their files are deleted and closed,
    // and their producers forgotten, that much later.
    private const int LooksPerSecondMax = 2_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<PartitionLog, long> _resting = [];
    private readonly List<(long DueMs, LogDirectory Directory, string Path)> _deletions = [];
    private readonly HashSet<LogDirectory> _forgotten = [];
    private long _nextCheckpointMs = startedMs + options.OffsetCheckpointMs;
    private long _nextLogStartMs = startedMs + options.LogStartCheckpointMs;
    private long _nextHighWatermarkMs = startedMs + options.HighWatermarkCheckpointMs;
    private long _nextRetentionMs = startedMs + options.InitialTaskDelayMs;
    private long _nextTickMs = startedMs + options.HousekeepingMs;
    private long _roundMs = startedMs;
    private long _lastMs = startedMs;
    private bool _hasLooked = true;

    /// <summary>
    /// Removes a directory later; soon the cleaner's checkpoint says nothing of it any more, so that a topic of the same name starts dirty.
    /// </summary>
    public void DeleteLater(LogDirectory directory, string path, long dueMs)
    {
        lock (_lock)
        {
            _deletions.Add((dueMs, directory, path));
            _forgotten.Add(directory);
        }
    }

    public void Run(long nowMs)
    {
        if (nowMs < _lastMs) SetBack(_lastMs - nowMs);
        _lastMs = nowMs;
        if (IsDue(ref _nextTickMs, options.HousekeepingMs, nowMs))
        {
            ForEachLog(TakeDue(nowMs), "housekeeping", nowMs, log => log.Tick(nowMs, options.IdleMs));
            DeleteDirectories(nowMs);
            MeasureSpace(nowMs);
        }

        if (IsDue(ref _nextRetentionMs, options.RetentionCheckMs, nowMs))
        {
            ForEachLog(All, "retention", nowMs, log => log.DeleteOldSegments(nowMs));
        }

        if ((_hasLooked || directories.Any(static directory => !directory.Environment.Changed.IsEmpty))
            && IsDue(ref _nextHighWatermarkMs, options.HighWatermarkCheckpointMs, nowMs))
        {
            _hasLooked = false;
            foreach (LogDirectory directory in directories)
            {
                WriteHighWatermarks(directory);
            }
        }

        if (IsDue(ref _nextLogStartMs, options.LogStartCheckpointMs, nowMs))
        {
            foreach (LogDirectory directory in directories)
            {
                WriteLogStarts(directory);
            }
        }

        if (IsDue(ref _nextCheckpointMs, options.OffsetCheckpointMs, nowMs))
        {
            foreach (LogDirectory directory in directories)
            {
                WriteRecoveryPoints(directory);
            }
        }
    }

    /// <summary>Writes the offset checkpoints of a directory as far as they changed.</summary>
    public void WriteCheckpoints(LogDirectory directory)
    {
        WriteRecoveryPoints(directory);
        WriteLogStarts(directory);
        WriteHighWatermarks(directory);
        WriteCleaned(directory);
    }

    /// <summary>
    /// Sees to it that no checkpoint speaks of a log that is about to be created: it would be of a deleted one that had the same name.
    /// </summary>
    /// <exception cref="DiskFullException">There is no room for the files.</exception>
    public void Forget(LogDirectory directory, TopicPartition topicPartition)
    {
        if (directory.IsInCheckpoint(topicPartition))
        {
            WriteCheckpoints(directory);
            if (directory.IsInCheckpoint(topicPartition))
            {
                throw directory.Failure ?? (IOException)new DiskFullException(directory.Path);
            }
        }
    }

    /// <summary>Writes how far the logs of a directory are compacted.</summary>
    public void WriteCleaned(LogDirectory directory)
        => directory.WriteCheckpoint(
            OffsetCheckpoint.CleanerFile, Offsets(directory, static log => log.CleanedUpTo > 0, static log => log.CleanedUpTo),
            durable: true);

    /// <summary>Writes the recovery points of a directory because one of them went back.</summary>
    /// <exception cref="DiskFullException">There is no room for the file.</exception>
    /// <exception cref="StorageException">The directory has failed.</exception>
    public void WriteLoweredRecoveryPoint(LogDirectory directory)
    {
        if (!WriteRecoveryPoints(directory))
        {
            throw directory.Failure ?? (IOException)new DiskFullException(directory.Path);
        }
    }

    // A directory that only holds the metadata log has nobody to refuse.
    private void MeasureSpace(long nowMs)
    {
        foreach (LogDirectory directory in directories)
        {
            if (!directory.IsOffline && (directory.LogCount > 0 || directory.Reserve.IsReached)) directory.Reserve.Tick(nowMs);
        }
    }

    // With the clock; else nothing would be due until that has caught up.
    private void SetBack(long byMs)
    {
        _nextTickMs -= byMs;
        _nextRetentionMs -= byMs;
        _nextHighWatermarkMs -= byMs;
        _nextLogStartMs -= byMs;
        _nextCheckpointMs -= byMs;
        _roundMs -= byMs;
    }

    private bool WriteRecoveryPoints(LogDirectory directory)
        => directory.WriteCheckpoint(
            OffsetCheckpoint.RecoveryPointFile, Offsets(directory, static _ => true, static log => log.TrustedEnd), durable: true);

    private void WriteLogStarts(LogDirectory directory)
    {
        // Also where a segment begins: the names of those before it may come back with the next loss of power.
        var starts = Offsets(directory, static log => log.LogStartOffset > 0, static log => log.LogStartOffset);
        directory.WriteCheckpoint(OffsetCheckpoint.LogStartFile, starts, durable: true);
    }

    private void WriteHighWatermarks(LogDirectory directory)
        => directory.WriteCheckpoint(
            OffsetCheckpoint.HighWatermarkFile, Offsets(directory, static _ => true, static log => log.HighWatermark), durable: false);

    private IEnumerable<PartitionLog> All => logs.Select(static one => one.Value);

    private IEnumerable<PartitionLog> TakeDue(long nowMs)
    {
        List<PartitionLog> changed = [];
        foreach (LogDirectory directory in directories)
        {
            while (directory.Environment.Changed.TryDequeue(out TopicPartition name))
            {
                if (logs.TryGetValue(name, out PartitionLog? log)) changed.Add(log);
            }
        }

        bool isRound = nowMs - _roundMs >= directories.Sum(static directory => directory.LogCount) * 1000L / LooksPerSecondMax;
        if (isRound) _roundMs = nowMs;
        _hasLooked |= isRound || changed.Count > 0;
        return isRound ? All : changed;
    }

    // What is wrong with one log is no reason to neglect the others: it rests.
    private void ForEachLog(IEnumerable<PartitionLog> due, string operation, long nowMs, Action<PartitionLog> work)
    {
        foreach (PartitionLog log in due)
        {
            if (log.IsClosed || log.IsOffline || (_resting.Count > 0 && _resting.GetValueOrDefault(log) > nowMs))
            {
                continue;
            }

            Exception? trouble = log.Environment.Attempt(operation, log.DirectoryPath, log, work);
            if (trouble is not (null or ObjectDisposedException) && !FileErrors.IsFileFailure(trouble))
            {
                _resting[log] = nowMs + RestAfterTroubleMs;
            }
        }

        foreach ((PartitionLog log, long untilMs) in _resting)
        {
            if (untilMs <= nowMs)
            {
                _resting.Remove(log);
            }
        }
    }

    private void DeleteDirectories(long nowMs)
    {
        List<(long DueMs, LogDirectory Directory, string Path)> due;
        LogDirectory[] forgotten;
        lock (_lock)
        {
            due = _deletions.FindAll(deletion => deletion.DueMs <= nowMs);
            _deletions.RemoveAll(deletion => deletion.DueMs <= nowMs);
            forgotten = [.. _forgotten];
            _forgotten.Clear();
        }

        foreach ((_, LogDirectory directory, string path) in due)
        {
            directory.Attempt("delete log", () => directory.Store.DeleteDirectory(path));
        }

        Array.ForEach(forgotten, WriteCleaned);
    }

    // Worked out while it is read: with a hundred thousand logs a copy every few seconds would be most of an idle broker's work.
    private IEnumerable<KeyValuePair<(string Topic, int Partition), long>> Offsets(
        LogDirectory directory, Func<PartitionLog, bool> isWanted, Func<PartitionLog, long> offsetOf)
    {
        foreach ((TopicPartition name, PartitionLog log) in logs)
        {
            if (log.LogDirectory == directory.Path && isWanted(log))
            {
                yield return new((name.Topic, name.Partition), offsetOf(log));
            }
        }
    }

    private static bool IsDue(ref long nextMs, long intervalMs, long nowMs)
    {
        if (nowMs < nextMs)
        {
            return false;
        }

        nextMs = nowMs + intervalMs;
        return true;
    }
}
