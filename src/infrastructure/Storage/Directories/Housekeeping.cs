using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>
/// The periodic tasks of a log store: checkpoints, retention, delayed deletions, and closing idle segments. Each log directory has its own
/// schedule, so that one that hangs does not delay the others; one thread at a time for each. That thread waits for no sync.
/// </summary>
internal sealed class Housekeeping(
    LogStoreOptions options, IReadOnlyList<LogDirectory> directories, ConcurrentDictionary<TopicPartition, PartitionLog> logs,
    long startedMs)
{
    private const long FailureBackoffMs = 10 * 60_000;

    // Unchanged logs are visited in rounds that get rarer as the number of logs grows. Deleting and closing their files and expiring their
    // producers is delayed accordingly.
    private const int ChecksPerSecondMax = 2_000;

    private readonly Lock _lock = new();
    private readonly List<(long DueMs, LogDirectory Directory, string Path)> _deletions = [];
    private readonly HashSet<LogDirectory> _forgotten = [];
    private readonly Dictionary<LogDirectory, Schedule> _schedules =
        directories.ToDictionary(static directory => directory, _ => new Schedule(options, startedMs));

    /// <summary>False while logs are loaded or closed. A checkpoint that a single log asks for would then lack the others.</summary>
    public bool AreLogsOpen { get; set; } = true;

    /// <summary>
    /// Schedules the deletion of a directory. Its entry soon leaves the cleaner checkpoint, so that a new topic of the same name starts
    /// dirty.
    /// </summary>
    public void DeleteLater(LogDirectory directory, string path, long dueMs)
    {
        lock (_lock)
        {
            _deletions.Add((dueMs, directory, path));
            _forgotten.Add(directory);
        }
    }

    public void Run(LogDirectory directory, long wallClockMs)
    {
        Schedule schedule = _schedules[directory];
        schedule.FollowClock(wallClockMs);
        if (IsDue(ref schedule.TickMs, options.HousekeepingMs, wallClockMs))
        {
            IEnumerable<PartitionLog> due = TakeDue(directory, schedule, wallClockMs);
            ForEachLog(schedule, due, "housekeeping", wallClockMs, log =>
            {
                log.Tick(wallClockMs, options.IdleMs);
                if (log.Flusher.IsCheckpointAhead) WriteSoon(ref schedule.LoweringWrites, directory, LowerRecoveryPoints);
            });

            // Also for the logs that were skipped after a failure, because all directories share this memory.
            foreach (PartitionLog log in due) log.LastBatch.Release();
            directory.Environment.RecoveryStates?.Tick();
            directory.Attempt("delete log", () => directory.Environment.Directories.Tick(wallClockMs));
            DeleteDirectories(directory, wallClockMs);
            directory.RetryPutOff();
            ExpiryTime now = directory.Environment.ReadClock(wallClockMs);
            directory.Attempt("delete kept records", () => directory.Kept.Tick(now, directory.Environment.Remover.HeldBytes));

            // A directory that holds only the metadata log has no writes to refuse.
            if (!directory.IsOffline && (directory.LogCount > 0 || directory.Reserve.IsReached)) directory.Reserve.Tick(wallClockMs);
        }

        if (IsDue(ref schedule.RetentionMs, options.RetentionCheckMs, wallClockMs)) MoveStarts(directory, schedule, wallClockMs);
        if (schedule.StartsRecorded is { IsCompleted: true })
        {
            schedule.StartsRecorded = null;
            ForEachLog(schedule, LogsOf(directory), "retention", wallClockMs, log => log.Retention.DeleteSegments(wallClockMs));
        }

        if ((schedule.HasLooked || !directory.Environment.Changed.IsEmpty)
            && IsDue(ref schedule.HighWatermarkMs, options.HighWatermarkCheckpointMs, wallClockMs))
        {
            schedule.HasLooked = false;
            WriteHighWatermarks(directory);
        }

        if (IsDue(ref schedule.LogStartMs, options.LogStartCheckpointMs, wallClockMs))
        {
            directory.Environment.WriteLogStartsSoon().IgnoreFailure();
        }

        if (IsDue(ref schedule.CheckpointMs, options.OffsetCheckpointMs, wallClockMs))
        {
            WriteSoon(ref schedule.RecoveryPointWrites, directory, WriteRecoveryPoints);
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
    /// Ensures that no checkpoint has an entry for a log that is about to be created; it would belong to a deleted log of the same name.
    /// </summary>
    /// <exception cref="DiskFullException">There is no room for the files.</exception>
    public void Forget(LogDirectory directory, TopicPartition topicPartition)
    {
        // The high watermarks are not synced, so they come first: the sync of another file makes their rename durable.
        ForgetIn(directory.HighWatermarks, WriteHighWatermarks);
        ForgetIn(directory.RecoveryPoints, WriteRecoveryPoints);
        ForgetIn(directory.LogStartOffsets, WriteLogStarts);
        ForgetIn(directory.CleanedOffsets, WriteCleaned);

        void ForgetIn(CheckpointFile file, Func<LogDirectory, bool> write)
        {
            if (file.HighestOf(topicPartition) is null) return;
            write(directory);
            Require(directory, file.HighestOf(topicPartition) is null);
        }
    }

    /// <summary>Has it written how far the logs of a directory are compacted. Does not block.</summary>
    public void WriteCleanedSoon(LogDirectory directory) => WriteSoon(ref _schedules[directory].CleanedWrites, directory, WriteCleaned);

    /// <summary>Writes that now, because one of the offsets went back.</summary>
    /// <exception cref="IOException">There is no room for the file, or the directory has failed.</exception>
    public void RequireCleaned(LogDirectory directory) => Require(directory, WriteCleaned(directory));

    /// <summary>Writes the recovery points of a directory because one of them went back.</summary>
    /// <exception cref="DiskFullException">There is no room for the file.</exception>
    /// <exception cref="StorageException">The directory has failed.</exception>
    public void WriteLoweredRecoveryPoint(LogDirectory directory) => Require(directory, LowerRecoveryPoints(directory));

    /// <summary>Writes the log start offsets of a directory now.</summary>
    /// <exception cref="IOException">There is no room for the file, or the directory has failed.</exception>
    public void RequireLogStarts(LogDirectory directory)
    {
        if (!AreLogsOpen) throw new IOException($"The logs in {directory.Path} are not open.");
        Require(directory, WriteLogStarts(directory));
    }

    private static void Require(LogDirectory directory, bool isWritten)
    {
        if (!isWritten) throw directory.Failure ?? (IOException)new DiskFullException(directory.Path);
    }

    private static void WriteSoon(ref GroupCommit? writes, LogDirectory directory, Func<LogDirectory, bool> write) => LazyInitializer
        .EnsureInitialized(ref writes, () => new(() => write(directory) ? ErrorCode.None : ErrorCode.KafkaStorageError))
        .Request(directory.Disk).IgnoreFailure();

    // The new starts of all logs share one sync. What does not depend on that sync is deleted at once.
    private void MoveStarts(LogDirectory directory, Schedule schedule, long wallClockMs)
    {
        bool hasMoved = false;
        ForEachLog(schedule, LogsOf(directory), "retention", wallClockMs, log =>
        {
            log.Retention.DeleteSegments(wallClockMs);
            log.Retention.MoveStart(wallClockMs);
            hasMoved |= log.RecordedStartOffset < log.LogStartOffset;
        });
        if (hasMoved) schedule.StartsRecorded = directory.Environment.WriteLogStartsSoon();
    }

    private bool WriteCleaned(LogDirectory directory) => directory.Attempt("write checkpoint", () =>
        directory.CleanedOffsets.Write(
            Offsets(directory, directory.CleanedOffsets, static log => log.CleanedUpTo > 0, static log => log.CleanedUpTo)));

    // Also on a full disk: a start would take a log that ends below its checkpoint for one that has lost records.
    private bool LowerRecoveryPoints(LogDirectory directory)
    {
        if (WriteRecoveryPoints(directory)) return true;
        bool isLowered = false;
        directory.Attempt("write checkpoint", () => isLowered = directory.RecoveryPoints.TryLowerInPlace(RecoveryPoints(directory)));
        return isLowered;
    }

    private bool WriteRecoveryPoints(LogDirectory directory) =>
        directory.Attempt("write checkpoint", () => directory.RecoveryPoints.Write(RecoveryPoints(directory)));

    private IEnumerable<KeyValuePair<(string Topic, int Partition), long>> RecoveryPoints(LogDirectory directory)
        => Offsets(directory, directory.RecoveryPoints, static _ => true, static log => log.TrustedEnd);

    private bool WriteLogStarts(LogDirectory directory)
    {
        (PartitionLog Log, int Truncations, long StartOffset)[] moved =
        [
            .. LogsOf(directory).Where(static log => log.RecordedStartOffset < log.PlannedStartOffset)
                .Select(static log => (log, log.Truncations, log.PlannedStartOffset)),
        ];

        // Also where a segment begins, so that the next start can tell a deleted segment from a lost one.
        // An entry of 0 marks a tiered log, which a broker without tiered storage then refuses to open.
        var starts = Offsets(
            directory, directory.LogStartOffsets, static log => log.PlannedStartOffset > 0 || log.Config.Tiering is not null,
            static log => log.PlannedStartOffset);
        bool isWritten = directory.Attempt("write checkpoint", () => directory.LogStartOffsets.Write(starts));

        // If the file loses its checksum by this, the next start takes missing oldest segments for deleted ones, as Apache Kafka does.
        if (!isWritten) directory.Attempt("write checkpoint", () => directory.LogStartOffsets.WriteInPlace(starts));
        if (directory.IsOffline) return false;

        // Also on a full disk, where nothing could be deleted otherwise. The periodic write catches up.
        foreach ((PartitionLog log, int truncations, long startOffset) in moved) log.NoteStartRecorded(startOffset, truncations);
        return isWritten;
    }

    private bool WriteHighWatermarks(LogDirectory directory) => directory.Attempt("write checkpoint", () =>
        directory.HighWatermarks.Write(
            Offsets(directory, directory.HighWatermarks, static _ => true, static log => log.HighWatermark), durable: false));

    private IEnumerable<PartitionLog> LogsOf(LogDirectory directory) =>
        logs.Select(static named => named.Value).Where(log => log.Environment == directory.Environment);

    private IEnumerable<PartitionLog> TakeDue(LogDirectory directory, Schedule schedule, long wallClockMs)
    {
        List<PartitionLog> changed = [];
        while (directory.Environment.Changed.TryDequeue(out TopicPartition name))
        {
            if (logs.TryGetValue(name, out PartitionLog? log) && log.Environment == directory.Environment) changed.Add(log);
        }

        bool isRound = wallClockMs - schedule.RoundMs >= directories.Sum(static each => each.LogCount) * 1000L / ChecksPerSecondMax;
        if (isRound) schedule.RoundMs = wallClockMs;
        schedule.HasLooked |= isRound || changed.Count > 0;
        return isRound ? LogsOf(directory) : changed;
    }

    // A failure in one log must not stop the work on the others, so that log is skipped for a while.
    private static void ForEachLog(
        Schedule schedule, IEnumerable<PartitionLog> due, string operation, long wallClockMs, Action<PartitionLog> work)
    {
        Dictionary<PartitionLog, long> backoffUntilMs = schedule.BackoffUntilMs;
        foreach (PartitionLog log in due)
        {
            if (log.IsClosed || log.IsOffline || (backoffUntilMs.Count > 0 && backoffUntilMs.GetValueOrDefault(log) > wallClockMs))
            {
                continue;
            }

            Exception? trouble = log.Environment.Attempt(operation, log.DirectoryPath, log, work);
            if (trouble is not (null or ObjectDisposedException) && !FileErrors.IsFileFailure(trouble))
            {
                backoffUntilMs[log] = wallClockMs + FailureBackoffMs;
            }
        }

        foreach ((PartitionLog log, long untilMs) in backoffUntilMs)
        {
            if (untilMs <= wallClockMs)
            {
                backoffUntilMs.Remove(log);
            }
        }
    }

    private void DeleteDirectories(LogDirectory directory, long wallClockMs)
    {
        List<(long DueMs, LogDirectory Directory, string Path)> due;
        bool hasForgotten;
        lock (_lock)
        {
            due = _deletions.FindAll(deletion => deletion.Directory == directory && deletion.DueMs <= wallClockMs);
            _deletions.RemoveAll(deletion => deletion.Directory == directory && deletion.DueMs <= wallClockMs);
            hasForgotten = _forgotten.Remove(directory);
        }

        foreach ((_, _, string path) in due)
        {
            bool isDone = directory.Attempt("delete log", () => directory.Environment.Directories.Delete(path));
            if (!isDone && !directory.IsOffline) DeleteLater(directory, path, wallClockMs);
        }

        if (hasForgotten) WriteCleanedSoon(directory);
    }

    // Worked out while it is read: with a hundred thousand logs a copy every few seconds would be most of an idle broker's work.
    private IEnumerable<KeyValuePair<(string Topic, int Partition), long>> Offsets(
        LogDirectory directory, CheckpointFile file, Func<PartitionLog, bool> isWanted, Func<PartitionLog, long> offsetOf)
    {
        // A log is added to the open logs before it is removed from the postponed ones, so reading these first lists it exactly once.
        HashSet<TopicPartition> postponed = directory.Postponed.Names;
        foreach (TopicPartition name in postponed)
        {
            var key = (name.Topic, name.Partition);
            if (file.AtStart.TryGetValue(key, out long offset)) yield return new(key, offset);
        }

        foreach ((TopicPartition name, PartitionLog log) in logs)
        {
            if (log.LogDirectory == directory.Path && isWanted(log) && !postponed.Contains(name))
            {
                yield return new((name.Topic, name.Partition), offsetOf(log));
            }
        }
    }

    private static bool IsDue(ref long nextMs, long intervalMs, long wallClockMs)
    {
        if (wallClockMs < nextMs)
        {
            return false;
        }

        nextMs = Deadlines.After(wallClockMs, intervalMs);
        return true;
    }

    // When each kind of work on one directory is due next.
    private sealed class Schedule(LogStoreOptions options, long startedMs)
    {
        public long TickMs = startedMs + options.HousekeepingMs;
        public long RetentionMs = Deadlines.After(startedMs, options.InitialTaskDelayMs);
        public long HighWatermarkMs = Deadlines.After(startedMs, options.HighWatermarkCheckpointMs);
        public long LogStartMs = Deadlines.After(startedMs, options.LogStartCheckpointMs);
        public long CheckpointMs = Deadlines.After(startedMs, options.OffsetCheckpointMs);
        public GroupCommit? RecoveryPointWrites;
        public GroupCommit? LoweringWrites;
        public GroupCommit? CleanedWrites;

        private long _lastMs = startedMs;

        /// <summary>The write of the log start offsets after which retention has segments to delete.</summary>
        public Task? StartsRecorded { get; set; }

        public long RoundMs { get; set; } = startedMs;

        public bool HasLooked { get; set; } = true;

        public Dictionary<PartitionLog, long> BackoffUntilMs { get; } = [];

        // After the clock was set back, nothing would be due until it has caught up.
        public void FollowClock(long wallClockMs)
        {
            long backMs = Math.Max(0, _lastMs - wallClockMs);
            _lastMs = wallClockMs;
            TickMs -= backMs;
            RetentionMs -= backMs;
            HighWatermarkMs -= backMs;
            LogStartMs -= backMs;
            CheckpointMs -= backMs;
            RoundMs -= backMs;
        }
    }
}
