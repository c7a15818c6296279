using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>A broker that has one partition, with disks that outlive its processes.</summary>
internal sealed class LogBroker
{
    private static readonly TopicPartition Partition = new("topic", 0);

    private readonly SimulatedProcess _process = new();
    private readonly SimulatedRandom _random;
    private readonly LogStoreOptions _options;
    private readonly ILogger _logger;
    private readonly bool _hasRealFiles;
    private readonly bool _isWindows;
    private readonly List<SimulatedLane> _lanes = [];
    private long _topicNumber = 1;
    private int _truncationsCopied;
    private long _epoch;

    /// <summary>Starts on empty disks.</summary>
    /// <param name="random">The source of randomness.</param>
    /// <param name="directories">How many disks there are.</param>
    /// <param name="config">The topic's properties.</param>
    /// <param name="tell">Gets what the storage logs.</param>
    /// <param name="home">A real directory in place of the disks in memory, or null.</param>
    /// <param name="isWindows">Whether the disks in memory follow the rules of Windows.</param>
    public LogBroker(SimulatedRandom random, int directories, LogConfig config, Action<string>? tell, string? home, bool isWindows = false)
    {
        _isWindows = isWindows;
        _hasRealFiles = home is not null;
        _random = random;
        _logger = tell is null ? NullLogger.Instance : new BrokerLogger(tell);
        Disks = [.. Enumerable.Range(0, directories).Select(at => new SimulatedDisk($"{home}/disk-{at}", _process, () => Time.NowMs))];
        Config = config;
        // Every periodic task is due at every tick.
        _options = new LogStoreOptions
        {
            Directories = [.. Disks.Select(disk => disk.Root)],
            DirectoriesAtOnce = 1,
            RecoveryThreads = 1,
            OffsetCheckpointMs = 1,
            LogStartCheckpointMs = 1,
            HighWatermarkCheckpointMs = 1,
            RetentionCheckMs = 1,
            InitialTaskDelayMs = 1,
            HousekeepingMs = 1,

            // A reserve would refuse appends until the next tick, although the disk has room again.
            ReserveBytes = 0,
            IdleMs = random.Next(2) * 10_000,
        };

        // A recovery state syncs the log, which would hide a missing sync elsewhere if every history wrote one.
        if (_options.IdleMs > 0) _options = _options with { RecoveryStateMs = 0, RecoveryStateBytesMin = 1 };
        (Store, Log) = Start();
    }

    public SimulatedTime Time { get; } = new();

    public SimulatedDisk[] Disks { get; }

    public LogStore Store { get; private set; }

    public PartitionLog Log { get; private set; }

    /// <summary>The topic's properties.</summary>
    public LogConfig Config
    {
        get;
        set
        {
            field = value;
            if (Log is { } log) log.Config = value;
        }
    }

    /// <summary>Whether a copy of the log is on its way to another directory.</summary>
    public bool IsMoving => Store.Futures.Find(Partition) is not null;

    /// <summary>Whether the process was killed; a lane that catches all exceptions may have hidden that.</summary>
    public bool IsDead => _process.IsDead;

    /// <summary>Changes of the disks so far.</summary>
    public long Changes => _process.Changes;

    // As with random ids, no two differ in a single bit, which the store would take for damage.
    private Uuid TopicId => new((ulong)_topicNumber, (ulong)_topicNumber + 7);

    /// <summary>Has the process killed in one of its next changes of a disk.</summary>
    public void KillSoon(int changes) => _process.DieIn(changes);

    /// <summary>Cancels a scheduled kill that has not happened yet.</summary>
    public void Spare() => _process.DieIn(0);

    public string DoBackgroundWork(int count)
    {
        _lanes.ForEach(lane => lane.Run(count));
        return "background work";
    }

    /// <summary>Shuts down cleanly, without starting the next process.</summary>
    public void Close() => Store.Close(clean: true, brokerEpoch: _epoch);

    /// <summary>Another process starts on what the last one left.</summary>
    public void Restart(bool losesPower)
    {
        if (_hasRealFiles)
        {
            Store.Dispose();

            // The system dates the files decades ahead of the simulated clock, and retention keeps such segments longer.
            foreach (string file in Disks.SelectMany(static disk => Directory.GetFiles(disk.Root, "*.log", SearchOption.AllDirectories)))
            {
                File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
            }
        }

        foreach (SimulatedDisk disk in Disks)
        {
            disk.CloseAll();
            disk.IsFull = false;
            if (losesPower) disk.LosePower(_random);
        }

        _process.Restart();
        (Store, Log) = Start();
    }

    /// <summary>The topic is deleted, and created again at once.</summary>
    public void Recreate()
    {
        Store.Delete(Partition);
        _topicNumber++;
        Log = Store.GetOrCreate(Partition, TopicId, Config);
    }

    /// <summary>Copies some of the log to another directory, and moves it there once the copy has everything.</summary>
    public string Move(int pieces)
    {
        PartitionLog? copy = Store.Futures.Find(Partition);
        if (copy is null)
        {
            LogDirectory target = _random.Pick([.. Store.Directories.Where(directory => directory.Path != Log.LogDirectory)]);
            copy = Store.Futures.Begin(Log, target, Time.NowMs);
            _truncationsCopied = Log.Truncations;
        }

        bool isStale = _truncationsCopied != Log.Truncations || copy.LogEndOffset < Log.LogStartOffset
            || copy.LogEndOffset > Log.LogEndOffset;
        _truncationsCopied = Log.Truncations;
        if (isStale) copy.TruncateFullyAndStartAt(Log.LogStartOffset, Time.NowMs);
        for (; pieces > 0 && copy.LogEndOffset < Log.LogEndOffset; pieces--)
        {
            LogSlice slice = Log.Read(copy.LogEndOffset, 1_000, Log.LogEndOffset, atLeastOneBatch: true);
            using (slice.Lease)
            {
                ErrorCode error = copy.AppendFromLeader(slice.Memory, Time.NowMs, acceptedMs: slice.ReadAcceptedMs()).Error;
                if (slice.Memory.IsEmpty || error != ErrorCode.None)
                {
                    throw new InvariantViolation("Copy", $"{slice.Status}, {error} at {copy.LogEndOffset} of {Log.LogEndOffset}");
                }
            }
        }

        if (copy.LogEndOffset < Log.LogEndOffset) return $"copied to {copy.LogEndOffset}";
        copy.Flush();
        Log = Store.Futures.Promote(Log, Store.DirectoryOf(copy), Time.NowMs);
        return $"moved to {Log.LogDirectory}";
    }

    /// <summary>Deletes or damages index files of the log while no process runs; returns which.</summary>
    public string DamageIndexes()
    {
        List<string> damaged = [];
        foreach (IFileStore disk in Disks)
        {
            string directory = Path.Combine(disk.Root, Partition.ToString());
            if (!disk.DirectoryExists(directory)) continue;
            foreach (string name in disk.FileNames(directory))
            {
                string path = Path.Combine(directory, name);
                bool isTransactions = name.EndsWith(".txnindex", StringComparison.Ordinal);
                if ((!isTransactions && !name.EndsWith(".index", StringComparison.Ordinal)) || _random.Next(3) > 0) continue;
                if (!disk.FileExists(path)) continue;
                damaged.Add(name.TrimStart('0'));
                // Apache Kafka deletes the checksums. Without them, a transaction index that is missing alone cannot be detected.
                if (_random.Next(2) == 0) disk.Delete(Path.ChangeExtension(path, ".crc.deleted"));
                if (isTransactions) disk.Write(path, disk.ReadAll(path).AsSpan()[1..], durable: true);
                else disk.Delete(path);
                if (!isTransactions && _random.Next(2) == 0) disk.Delete(Path.ChangeExtension(path, ".txnindex"));
                disk.SyncDirectory(directory);
            }
        }

        return string.Join(' ', damaged);
    }

    private (LogStore Store, PartitionLog Log) Start()
    {
        _lanes.Clear();
        LogStore store = LogStore.Open(
            _options, Time, _logger, _hasRealFiles ? null : path => Disks.Single(disk => disk.Root == path).Mount(_isWindows), _ =>
            {
                _lanes.Add(new SimulatedLane());
                return _lanes[^1];
            });
        store.Load(_ => Config);
        store.SetAside((_, topicId) => topicId != Uuid.Zero && topicId != TopicId, static _ => true);
        store.BeginRun(++_epoch);
        return (store, store.GetOrCreate(Partition, TopicId, Config));
    }
}
