using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Directories;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// All logs of a broker in its log directories. <see cref="Open"/> locks the directories, <see cref="Load"/> brings the logs up, <see
/// cref="Tick"/> keeps them (call it about once a second, off the request threads), <see cref="Close"/> leaves them so that the next start
/// is quick.
/// </summary>
public sealed class LogStore : IDisposable
{
    /// <inheritdoc cref="MetadataTopic.Partition"/>
    public static readonly TopicPartition MetadataPartition = MetadataTopic.Partition;

    private const int SyncAllFrom = 32;

    // A log with so many unsynced segments shows that syncs are slow, and each segment needs about six.
    private const int BacklogSegments = 3;
    private const string NotAssigned = "the metadata does not assign it to this broker";

    private readonly LogStoreOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<TopicPartition, PartitionLog> _logs = new();
    private readonly List<PartitionLog> _duplicates = [];
    private readonly LogNameLocks _names = new();
    private readonly LogCreation _creation;
    private readonly Housekeeping _housekeeping;
    private readonly ProducerEviction _eviction;
    private readonly SoleReplicaSyncs? _soleReplicas;
    private readonly LogDeletions _deletions;
    private readonly CancellationTokenSource _stopping = new();
    private readonly LogCleaner _cleaner;
    private CleanerLane? _cleanerLane;
    private PartitionLog? _metadataLog;
    private int _foundCount;
    private int _loadedCount;

    private LogStore(LogStoreOptions options, TimeProvider time, ILogger logger, IReadOnlyList<LogDirectory> directories)
    {
        _options = options;
        _time = time;
        _logger = logger;
        Directories = directories;
        _housekeeping = new Housekeeping(options, directories, _logs, WallClockMs);
        _eviction = new ProducerEviction(_logs, time) { Memory = { WallClockMs = WallClockMs } };
        _soleReplicas = options.SyncsSoleReplicas ? new(directories, _logs, time) : null;
        _deletions = new LogDeletions(directories, _housekeeping, time);
        Incomplete = new IncompleteLogs(directories);
        Absent = new AbsentReplicas(directories);
        Futures = new FutureLogs(_logs, _names, _deletions, _housekeeping, logger);
        _creation = new LogCreation(_housekeeping, Futures, _deletions, Incomplete);
        foreach (LogDirectory directory in directories)
        {
            directory.Producers = Producers;
            directory.Environment.RecoveryStates = new(directory.Environment.Lane, time, options);
            directory.Environment.Unsynced = options.SyncsSoleReplicas ? new() : null;
            directory.Environment.Failed += _ => OnDirectoryFailed();
            directory.Environment.CleanedOffsetLowered += () => _housekeeping.RequireCleaned(directory);
            directory.Environment.RecoveryPointLowered += () => _housekeeping.WriteLoweredRecoveryPoint(directory);
            directory.Environment.LogStartsRequired += () => _housekeeping.RequireLogStarts(directory);
        }

        _cleaner = new LogCleaner(
            _logs, Futures, log => _housekeeping.WriteCleanedSoon(DirectoryOf(log)), new CleanerPace(time, _stopping.Token), logger);
    }

    /// <summary>Another directory is offline. Called on the thread that met the failure, which may hold locks; must not block.</summary>
    public event Action? DirectoryFailed;

    public IReadOnlyList<LogDirectory> Directories { get; }

    public ProducerMemory Producers => _eviction.Memory;

    /// <summary>Every log but that of the metadata.</summary>
    public ICollection<PartitionLog> Logs => _logs.Values;

    /// <summary>Copies of logs that move to another directory.</summary>
    public FutureLogs Futures { get; }

    /// <summary>The logs that have lost records while the broker was down.</summary>
    public IncompleteLogs Incomplete { get; }

    /// <summary>What the replicas on brokers that are down can have at most.</summary>
    public AbsentReplicas Absent { get; }

    /// <summary>How many of the logs that <see cref="Load"/> has found so far it is done with. Any thread.</summary>
    public (int Done, int All) LoadProgress => (Volatile.Read(ref _loadedCount), Volatile.Read(ref _foundCount));

    /// <summary>Closes files of segments that were not used lately, when connections lack descriptors. Any thread.</summary>
    public Action? CloseIdleFiles { get; private init; }

    /// <summary>Gets the failures of background work on these logs, also of work that other projects do.</summary>
    public required FailingWork Failing { get; init; }

    /// <summary>The largest dirty share that the cleaner saw when it last looked for work, and how long ago that was.</summary>
    public (double DirtyRatioMax, long AgeMs) CleanerSearch =>
        _cleaner.LastSearch is { } last ? (last.DirtyRatioMax, Math.Max(0, WallClockMs - last.WallClockMs)) : default;

    private long WallClockMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>
    /// Locks the log directories, creates missing ones, and reads their meta.properties. A directory that fails is offline.
    /// </summary>
    /// <param name="clock">Decides what has expired. Without it, the times that callers pass are believed.</param>
    /// <param name="failing">The node's. Without it, failures reach no doctor.</param>
    /// <exception cref="DirectoryInUseException">Another broker uses one of them.</exception>
    /// <exception cref="InvalidDataException">A meta.properties cannot be understood.</exception>
    public static LogStore Open(
        LogStoreOptions options, TimeProvider time, ILogger logger, Func<string, IFileStore>? makeFileStore = null,
        Func<string, IStorageLane>? makeLane = null, ExpiryClock? clock = null, FailingWork? failing = null)
    {
        OpenSegments open = OpenSegments.OfProcess(time, logger);
        makeFileStore ??= path => options.OpenFileStore(path, open);
        makeLane ??= path => new StorageLane(path);
        failing ??= new(time);
        var directories = new List<LogDirectory>();
        try
        {
            foreach (string path in options.Directories)
            {
                var directory = new LogDirectory(makeFileStore(path), makeLane(path), logger, options, clock, failing);
                directories.Add(directory);
                directory.Open();
            }

            return new LogStore(options, time, logger, directories) { CloseIdleFiles = () => open.MakeRoom(), Failing = failing };
        }
        catch
        {
            directories.ForEach(directory => directory.Dispose());
            throw;
        }
    }

    /// <summary>How long this node had got no metadata when it started; null if unknown. Even an idle controller writes some.</summary>
    public long? AbsenceMs { get; private set; }

    /// <summary>
    /// Opens or creates the log of the cluster's metadata in the given log directory. It is read in full at every start, whatever the
    /// shutdown was.
    /// </summary>
    public PartitionLog OpenMetadataLog(LogDirectory directory, LogConfig config)
    {
        string path = Path.Combine(directory.Path, MetadataPartition.ToString());
        directory.Store.CreateDirectory(path);
        if (PartitionMetadata.Read(directory.Store, path) != Uuid.One)
        {
            PartitionMetadata.Write(directory.Store, path, Uuid.One, durable: true);
            directory.Store.SyncDirectory(path);
            directory.Store.SyncDirectory(directory.Path);
        }

        LoadedLog loaded = directory.LoaderOf(path, MetadataPartition, config, WallClockMs).Load(directory.NoCheckpoint);
        _metadataLog = new PartitionLog(directory.Environment, MetadataPartition, Uuid.One, path, config, loaded);
        AbsenceMs = WallClockMs - _metadataLog.ReadNewestTimestampMs();
        return _metadataLog;
    }

    /// <summary>
    /// Loads every log, several at a time. Afterwards it is known what became of the last run (<see
    /// cref="LogDirectory.PreviousBrokerEpoch"/>).
    /// </summary>
    public void Load(Func<TopicPartition, LogConfig> configOf)
    {
        _housekeeping.AreLogsOpen = false;
        ConcurrentQueue<PartitionLog?> loaded = new([_metadataLog]);
        ForEach(Directories, Math.Min(Directories.Count, _options.DirectoriesAtOnce), directory =>
        {
            long startedMs = WallClockMs;
            directory.ReadCheckpoints();
            string[] names = [];
            directory.Attempt("list", () => names = directory.Store.DirectoryNames(directory.Path));
            Interlocked.Add(ref _foundCount, names.Length);
            ForEach(names, _options.RecoveryThreads, name =>
            {
                bool isLoaded = directory.Attempt($"load {name}", () => loaded.Enqueue(LoadLog(directory, name, configOf)));
                if (!isLoaded && SegmentName.TryParseDirectory(name, out string topic, out int partition))
                {
                    directory.Postponed.Add(new(topic, partition), directory.IsCopyOfRunningNode);
                    if (!directory.IsOffline) Incomplete.NotePostponed(new(topic, partition), loadedEnd: null);
                }

                Interlocked.Increment(ref _loadedCount);
            });
            StorageLog.DirectoryLoaded(_logger, names.Length, directory.Path, WallClockMs - startedMs, directory.WasCleanShutdown);
        });
        foreach (LogDirectory directory in Directories)
        {
            directory.Attempt("load copies", () => LoadFutures(directory, loaded.Enqueue));
            directory.Attempt("load kept offsets", directory.Kept.ResumeOffsets);
            Absent.Load(directory);
        }

        _housekeeping.AreLogsOpen = true;
        Producers.LoadedCount = Producers.Count;
        JudgeLastRun(loaded.OfType<PartitionLog>().ToLookup(static log => log.Environment, static log => log.Verdict));
    }

    /// <summary>Takes the logs that do not belong here any more out of service, and keeps them as stray logs.</summary>
    /// <param name="isStray">Whether the metadata does not assign a partition of that topic id to this broker.</param>
    /// <param name="isObsolete">Whether nobody needs the records of a stray log, so that it may expire.</param>
    public void SetAside(Func<TopicPartition, Uuid, bool> isStray, Predicate<PartitionLog> isObsolete)
    {
        foreach (PartitionLog log in _logs.Values.Concat(_duplicates).ToArray())
        {
            if (IsAssigned(log, isStray)) continue;

            Futures.Drop(log.TopicPartition);
            _ = _duplicates.Remove(log) || _logs.TryRemove(log.TopicPartition, out _);
            _deletions.Keep(log, NotAssigned, isObsolete(log) ? StrayKind.Obsolete : StrayKind.Unexplained);
        }

        PartitionLog[] duplicates = [.. _duplicates];
        _duplicates.Clear();
        Array.ForEach(duplicates, Settle);
    }

    /// <summary>
    /// Gives every directory a checkpoint of log starts that the next start may trust, if it is new or Apache Kafka ran last. Call it when
    /// the logs have their properties. Does not block.
    /// </summary>
    public void RecordLogStarts()
    {
        foreach (LogDirectory directory in Directories)
        {
            if (!directory.LogStartOffsets.WasOwn) directory.Environment.WriteLogStartsSoon().IgnoreFailure();
        }
    }

    /// <summary>
    /// Notes that the broker runs in an epoch: should it be killed, the next start can tell whether everything that was written since is
    /// there. To be called before anything is written in that epoch.
    /// </summary>
    public void BeginRun(long brokerEpoch)
    {
        foreach (LogDirectory directory in Directories)
        {
            directory.Attempt("write run record", () => directory.Environment.Run.Begin(brokerEpoch));
        }
    }

    /// <summary>Adds a callback that receives the duration of each log flush. It must not block.</summary>
    public void WatchFlushes(Action<TimeSpan> flushed)
    {
        foreach (LogDirectory directory in Directories) directory.Environment.Flushed += flushed;
    }

    public PartitionLog? Find(TopicPartition topicPartition) => _logs.GetValueOrDefault(topicPartition);

    /// <summary>
    /// The log of a partition. A log of the same name that belongs to another topic id is set aside first. New logs go to <paramref
    /// name="directory"/>, or to the healthy directory that has the fewest.
    /// </summary>
    /// <exception cref="StorageException">The directory failed or cannot store the name, or none is left.</exception>
    /// <exception cref="DiskFullException">There is no room for another log.</exception>
    public PartitionLog GetOrCreate(TopicPartition topicPartition, Uuid topicId, LogConfig config, LogDirectory? directory = null)
    {
        using (_names.Enter(topicPartition))
        {
            if (_logs.TryGetValue(topicPartition, out PartitionLog? log))
            {
                if (log.TopicId == topicId || topicId == Uuid.Zero)
                {
                    return log;
                }

                if (log.TopicId == Uuid.Zero)
                {
                    log.AssignTopicId(topicId);
                    return log;
                }

                Futures.Drop(topicPartition);
                _logs.TryRemove(topicPartition, out _);
                _deletions.KeepInFavourOf(topicId, log);
            }

            directory = Directories.FirstOrDefault(each => !each.IsOffline && each.Postponed.Contains(topicPartition))
                ?? directory ?? LeastUsed();
            log = _creation.Create(topicPartition, topicId, config, directory, WallClockMs);
            _logs[topicPartition] = log;
            if (directory.Postponed.Remove(topicPartition)) Incomplete.NotePostponed(topicPartition, log.Verdict.LogEndOffset);

            // No checkpoint has the start of a log that was taken back.
            if (log.LogStartOffset > 0) log.Environment.WriteLogStartsSoon().IgnoreFailure();
            return log;
        }
    }

    /// <summary>
    /// For a partition without a log of its topic id: gives a stray log of that id its name back, so that <see cref="GetOrCreate"/> loads
    /// it. It was set aside while the metadata was lost or older. Returns its log directory; null if there is none.
    /// </summary>
    public LogDirectory? TakeBack(TopicPartition name, Uuid topicId)
    {
        // The current log may be in the directory that has failed.
        if (Directories.Any(static directory => directory.IsOffline)) return null;
        foreach (LogDirectory directory in Directories.Where(directory => !directory.Disk.IsStalled && !directory.Postponed.Contains(name)))
        {
            if (directory.Kept.FindWhole(name, topicId) is not { } stray) continue;
            using LogNameLocks.Held held = _names.Enter(name);
            Keep(name);
            string path = Path.Combine(directory.Path, name.ToString());
            _housekeeping.Forget(directory, name);
            directory.Environment.CompleteOrFence("take a stray log back", () => directory.Kept.TakeBack(stray, path));
            return directory;
        }

        return null;
    }

    /// <summary>Takes a log out of service: its directory is renamed at once and removed after file.delete.delay.ms.</summary>
    /// <param name="topicPartition">The log.</param>
    /// <param name="keptAs">The description of its deleted topic, if the directory is to be kept until the deadline in it.</param>
    public void Delete(TopicPartition topicPartition, DeletedTopicFile.TopicData? keptAs = null)
    {
        using LogNameLocks.Held held = _names.Enter(topicPartition);
        Futures.Drop(topicPartition);
        if (_logs.TryRemove(topicPartition, out PartitionLog? log)) _deletions.Delete(log, keptAs);
    }

    /// <summary>Takes a log out of service that the metadata no longer has, and keeps it until a person decides.</summary>
    public void Keep(TopicPartition topicPartition)
    {
        using LogNameLocks.Held held = _names.Enter(topicPartition);
        Futures.Drop(topicPartition);
        if (_logs.TryRemove(topicPartition, out PartitionLog? log)) _deletions.Keep(log, NotAssigned);
    }

    /// <summary>The log directory that holds a log.</summary>
    public LogDirectory DirectoryOf(PartitionLog log) => Directories.First(directory => directory.Path == log.LogDirectory);

    /// <summary>Whether the log of a name can be deleted or replaced without hanging: its directory and its copy's respond.</summary>
    public bool IsResponsive(TopicPartition name) =>
        Array.TrueForAll([Find(name), Futures.Find(name)], log => log is null || DirectoryOf(log).IsResponsive());

    /// <summary>
    /// Keeps other threads from the log of a name until this thread disposes the result, so that its own calls wait for none. Null while
    /// the end of a move hangs.
    /// </summary>
    public IDisposable? TryReserve(TopicPartition name) => _names.TryEnter(name);

    /// <summary>Whether a directory that refused a write for lack of space is worth another try. Asks the file system.</summary>
    public bool HasRoom(LogDirectory directory) => _options.IsDiskFull?.Invoke() != true && directory.HasRoom();

    /// <summary>Periodic work, at most what is due at <paramref name="wallClockMs"/>.</summary>
    public void Tick(long wallClockMs)
    {
        foreach (LogDirectory directory in Directories) Tick(directory, wallClockMs);
    }

    /// <summary>The same for one directory; each may have a thread of its own.</summary>
    public void Tick(LogDirectory directory, long wallClockMs)
    {
        _eviction.Run(directory.Environment.ReadClock(wallClockMs).EarliestMs);
        _housekeeping.Run(directory, wallClockMs);
        _soleReplicas?.Tick();
    }

    /// <summary>Makes room now, instead of at the next <see cref="Tick(long)"/>.</summary>
    public void ForgetIdleProducers() => _eviction.Forget();

    /// <summary>Keeps compacted logs small from now on, on a thread of its own.</summary>
    public void StartCleaner(Func<CleanerOptions> options) =>
        _cleanerLane = new CleanerLane(options, _cleaner, () => WallClockMs, _stopping);

    /// <summary>Has the cleaner compact a log up to an offset as soon as that is allowed. Repeat it until it is done.</summary>
    /// <exception cref="ObjectDisposedException">The store is closed.</exception>
    public CompactionRequest CompactSoon(PartitionLog log, long endOffset) =>
        Futures.Find(log.TopicPartition) is not null ? new(false, "is moving to another log directory")
        : CompactionRequest.Make(log, endOffset, () => _cleanerLane?.Wake(), WallClockMs);

    /// <summary>Runs one round of compaction on the log that needs it most; false when none is due.</summary>
    public bool CleanNext(CleanerOptions options, long wallClockMs) => _cleaner.CleanNext(options, wallClockMs);

    /// <summary>
    /// Closes every log. In a clean shutdown all is made durable first and the directories are marked with the broker's epoch.
    /// </summary>
    public void Close(bool clean, long brokerEpoch = -1)
    {
        _housekeeping.AreLogsOpen = false;
        _cleanerLane?.Dispose();
        Futures.Close(clean);
        ForEach(Directories, Math.Min(Directories.Count, _options.DirectoriesAtOnce), directory =>
        {
            directory.Environment.IsClosing = clean;
            directory.StopLane();
            directory.Environment.Run.Stop();
            PartitionLog[] logs = [.. _logs.Values.Concat(_duplicates).Where(log => log.LogDirectory == directory.Path)];
            bool closed = CloseLogs(directory, logs, clean);
            if (clean)
            {
                _housekeeping.WriteCheckpoints(directory);
                if (closed && directory.Postponed.IsEmpty)
                {
                    directory.MarkClean(brokerEpoch);
                }
            }

            directory.Dispose();
        });
    }

    public void Dispose() => Close(clean: false);

    // Data lost by one failed device counts as a loss of the whole broker. The caller may hold locks.
    private void OnDirectoryFailed()
    {
        foreach (LogDirectory directory in Directories)
        {
            directory.Environment.Run.Stop();
            directory.Environment.Lane.Post(directory.Environment.Run.ForgetFailed);
        }

        DirectoryFailed?.Invoke();
    }

    private void JudgeLastRun(ILookup<LogEnvironment, LogVerdict> loaded)
    {
        var verdicts = Directories.Where(static directory => !directory.IsOffline)
            .ToDictionary(static directory => directory, directory => directory.Judge(loaded[directory.Environment], _logs.ContainsKey));
        var shorter = Logs.Where(static log => log.Verdict.IsShorter && !log.IsOffline)
            .Select(static log => (log.TopicPartition, log.Verdict.FormerEnd));
        var missing = verdicts.Values.SelectMany(static verdict => verdict.MissingLogs);

        // The checkpoints are rewritten so that the next start does not detect the same loss. The list must be durable before that.
        Incomplete.Load(shorter.Concat(missing), name => Find(name)?.LogEndOffset ?? 0);
        foreach ((LogDirectory directory, DirectoryVerdict verdict) in verdicts)
        {
            directory.ContinueLastRun(verdict.PreviousBrokerEpoch, () => Flush(directory));
            if (verdict.HasLoss) _housekeeping.WriteCheckpoints(directory);
        }
    }

    private void Flush(LogDirectory directory)
    {
        PartitionLog[] dirty = [.. _logs.Values.Where(log => log.LogDirectory == directory.Path && log.Flusher.DirtySegments > 0)];
        if (dirty.Length < SyncAllFrom || !directory.Store.TrySyncAfter(static () => { }))
        {
            Array.ForEach(dirty, static log => log.Flush());
        }
    }

    // A few dirty segments are flushed file by file; for many, one flush of the file system takes seconds instead of minutes.
    private bool CloseLogs(LogDirectory directory, PartitionLog[] logs, bool clean)
    {
        int[] dirty = logs.ToArray(static log => log.Flusher.DirtySegments);
        bool hasBacklog = dirty.Any(static segments => segments >= BacklogSegments);
        bool isClosed = false;
        bool isSynced = directory.Attempt("close logs", () =>
        {
            bool prefersOneSync = clean && (dirty.Sum() >= SyncAllFrom || (hasBacklog && directory.Store.SyncsAllReliably()));

            // The file system is synced also if it runs full halfway, because some recovery points have moved by then.
            bool isSyncedAtOnce = prefersOneSync && directory.Store.TrySyncAfter(() => CloseAll(durable: false));
            if (isSyncedAtOnce) Array.ForEach(logs, static log => log.RemoveMarksOfSyncedSegments());
            else CloseAll(durable: true);
        });
        Array.ForEach(logs, static log => log.Dispose());
        return isClosed && isSynced;

        void CloseAll(bool durable)
        {
            isClosed = directory.Attempt("close logs", () => ForEach(logs, _options.RecoveryThreads, log => log.Close(clean, durable)));
        }
    }

    private static void ForEach<T>(IEnumerable<T> items, int threads, Action<T> action)
    {
        try
        {
            ParallelOptions options = new() { MaxDegreeOfParallelism = Math.Max(1, threads), TaskScheduler = Workers.Scheduler };
            Parallel.ForEach(items, options, action);
        }
        catch (AggregateException failures)
        {
            ExceptionDispatchInfo.Throw(failures.InnerExceptions[0]);
        }
    }

    private void LoadFutures(LogDirectory directory, Action<PartitionLog?> onLoaded)
    {
        foreach (string name in directory.Store.DirectoryNames(directory.Path))
        {
            if (SegmentName.TryParseFuture(name, out string topic, out int partition))
            {
                onLoaded(Futures.Resume(directory, Path.Combine(directory.Path, name), new TopicPartition(topic, partition), WallClockMs));
            }
        }
    }

    private PartitionLog? LoadLog(LogDirectory directory, string name, Func<TopicPartition, LogConfig> configOf)
    {
        string path = Path.Combine(directory.Path, name);
        if (name.EndsWith(SegmentName.DeleteDirectorySuffix, StringComparison.Ordinal))
        {
            if (!directory.Kept.TryResumeDeleted(path)) _housekeeping.DeleteLater(directory, path, WallClockMs);
            return null;
        }

        if (SegmentName.TryParseFuture(name, out _, out _)) return null;
        if (!SegmentName.TryParseDirectory(name, out string topic, out int partition))
        {
            if (!directory.Kept.TryResume(path)) StorageLog.StrayDirectory(_logger, path);
            return null;
        }

        var topicPartition = new TopicPartition(topic, partition);
        if (topicPartition == MetadataPartition) return null;
        Uuid topicId = PartitionMetadata.Read(directory.Store, path);
        LogConfig config = configOf(topicPartition);
        PartitionLog log = directory.LoadLog(path, topicPartition, topicId, config, directory.LastRun.Ending, WallClockMs);
        if (!_deletions.KeepIfTopicIdIsLost(log)) Settle(log);
        return log;
    }

    // Two directories hold the same partition after a crash during a move. They were identical then, so the longer log wins and the other
    // is set aside. When they have different topic ids, the metadata decides which topic exists.
    private void Settle(PartitionLog log)
    {
        lock (_duplicates)
        {
            if (_logs.TryAdd(log.TopicPartition, log))
            {
                return;
            }

            PartitionLog other = _logs[log.TopicPartition];
            if (log.TopicId != other.TopicId && log.TopicId != Uuid.Zero && other.TopicId != Uuid.Zero)
            {
                _duplicates.Add(log);
                return;
            }

            PartitionLog rest = log.LogEndOffset > other.LogEndOffset ? other : log;
            _logs[log.TopicPartition] = rest == log ? other : log;
            _deletions.Keep(rest, "another log directory has the same partition");
        }
    }

    // An id that is unknown or unreadable may be that of an assigned topic with a flipped bit.
    private bool IsAssigned(PartitionLog log, Func<TopicPartition, Uuid, bool> isStray)
    {
        if (log.TopicId != Uuid.Zero && !isStray(log.TopicPartition, log.TopicId)) return true;

        LogDirectory directory = DirectoryOf(log);
        HashSet<Uuid> ids = [];
        directory.Attempt("read topic id", () => ids = PartitionMetadata.ReadIdsOneBitAway(directory.Store, log.DirectoryPath));
        Uuid topicId = ids.FirstOrDefault(id => !isStray(log.TopicPartition, id));

        // Only a log whose file tells nothing is judged by its name.
        if (topicId == Uuid.Zero) return ids.Count == 0 && !isStray(log.TopicPartition, log.TopicId);

        directory.Attempt("correct topic id", () =>
        {
            StorageLog.BitCorrected(_logger, Path.Combine(log.DirectoryPath, PartitionMetadata.FileName));
            log.AssignTopicId(topicId);
        });
        return true;
    }

    private LogDirectory LeastUsed()
        => Directories.Where(directory => !directory.IsOffline).MinBy(directory => directory.LogCount)
            ?? throw new StorageException(
                string.Join(',', _options.Directories), "create log", new IOException("every log directory is offline"));
}
