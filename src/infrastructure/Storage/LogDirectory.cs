using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// One entry of log.dirs: its lock, identity, checkpoints and background lane. It fails alone: the logs of other directories are not
/// touched by it.
/// </summary>
public sealed class LogDirectory : IDisposable
{
    private readonly IStorageLane _lane;
    private readonly DiskProbe _probe;
    private readonly ConcurrentDictionary<string, Action> _putOff = new(StringComparer.Ordinal);
    private IDisposable? _lock;
    private TopicNameRules? _nameRules;

    internal LogDirectory(
        IFileStore store, IStorageLane lane, ILogger logger, LogStoreOptions options, ExpiryClock? clock, FailingWork failing)
    {
        _lane = lane;
        Environment = new LogEnvironment(store, lane, logger, options.ReserveBytes, clock, failing);
        Kept = new KeptLogs(store, Reserve, Environment.Directories, logger, options.KeptRetentionMs);
        Environment.Kept = Kept;
        Postponed = new(Environment.Run);
        _probe = new DiskProbe(store, Environment.Disk);
        LogStartOffsets = new(store, OffsetCheckpoint.LogStartFile);
        HighWatermarks = new(store, OffsetCheckpoint.HighWatermarkFile);
        CleanedOffsets = new(store, OffsetCheckpoint.CleanerFile);
        IncompleteEnds = new(store, OffsetCheckpoint.IncompleteFile) { IsOptional = true };
        AbsentEnds = new(store, OffsetCheckpoint.AbsentFile) { IsOptional = true };
    }

    public string Path => Environment.Store.Root;

    public IFileStore Store => Environment.Store;

    public DiskActivity Disk => Environment.Disk;

    /// <summary>Null while the directory is not formatted, or when it failed before it could be read.</summary>
    public MetaProperties? Meta { get; private set; }

    /// <summary>directory.id; zero when unknown.</summary>
    public Uuid Id => Meta?.DirectoryId ?? Uuid.Zero;

    public bool IsOffline => Environment.Failure is not null;

    public StorageException? Failure => Environment.Failure;

    public DiskReserve Reserve => Environment.Reserve;

    /// <summary>What its replicas gave up, and what is kept of deleted topics.</summary>
    public KeptLogs Kept { get; }

    /// <summary>Its logs in which damage was found.</summary>
    public DamageReports Damaged => Environment.Damaged;

    /// <summary>How many logs of partitions it holds.</summary>
    public int LogCount => Environment.LogCount;

    /// <summary>Whether the last run closed every log cleanly.</summary>
    public bool WasCleanShutdown => LastRun.Ending == RunEnding.Clean;

    /// <inheritdoc cref="LastRun.IsCopyOfRunningNode"/>
    public bool IsCopyOfRunningNode => LastRun.IsCopyOfRunningNode;

    /// <summary>
    /// The broker epoch of the last run if the directory still has everything written in it: the shutdown was clean, or the process was
    /// killed while the machine and the mount stayed up. Otherwise -1, as it is before the logs are loaded.
    /// </summary>
    public long PreviousBrokerEpoch { get; private set; } = -1;

    /// <summary>Which topic names the directory can store. The first use creates and deletes files in it.</summary>
    public TopicNameRules NameRules => IsOffline ? TopicNameRules.Unrestricted : _nameRules ??= NameProbe.RulesOf(Store);

    internal LogEnvironment Environment { get; }

    internal PostponedLogs Postponed { get; }

    internal LastRun LastRun { get; private set; } = new();

    /// <summary>For a log that the checkpoints do not list, and that is read in full even after a clean shutdown.</summary>
    internal LogCheckpoint NoCheckpoint => new(WasCleanShutdown ? RunEnding.Unknown : LastRun.Ending);

    internal CheckpointFile RecoveryPoints => Environment.RecoveryPoints;

    internal CheckpointFile LogStartOffsets { get; }

    internal CheckpointFile CleanedOffsets { get; }

    internal CheckpointFile HighWatermarks { get; }

    internal CheckpointFile IncompleteEnds { get; }

    internal CheckpointFile AbsentEnds { get; }

    /// <summary>What the checkpoints said of a log at the start.</summary>
    internal LogCheckpoint CheckpointOf((string Topic, int Partition) key) => new(
        LastRun.Ending, RecoveryPoints.AtStart.GetValueOrDefault(key), LogStartOffsets.AtStart.GetValueOrDefault(key),
        HighWatermarks.AtStart.GetValueOrDefault(key))
    {
        IsStartExact = LogStartOffsets.WasOwn,
        IsCopyOfRunningNode = IsCopyOfRunningNode,
    };

    /// <summary>Loads a log that was here at the start, with what the checkpoints said of it.</summary>
    internal PartitionLog LoadLog(string path, TopicPartition name, Uuid topicId, LogConfig config, RunEnding ending, long wallClockMs)
    {
        var key = (name.Topic, name.Partition);
        LoadedLog loaded = LoaderOf(path, name, config, wallClockMs).Load(CheckpointOf(key) with { Ending = ending });
        return new PartitionLog(Environment, name, topicId, path, config, loaded, CleanedOffsets.AtStart.GetValueOrDefault(key));
    }

    /// <inheritdoc cref="DiskProbe.IsResponsive"/>
    public bool IsResponsive() => IsOffline || _probe.IsResponsive();

    /// <inheritdoc cref="DiskProbe.Start"/>
    public void StartProbe()
    {
        if (!IsOffline) _probe.Start();
    }

    /// <summary>Keeps the description of a deleted topic that has offsets of groups. It waits for the disk.</summary>
    public void KeepOffsets(DeletedTopicFile.TopicData topic) => Attempt("keep offsets", () => Kept.AddOffsets(topic));

    /// <summary>Deletes what is kept of a deleted topic; false if the directory has failed. It waits for the disk.</summary>
    public bool DiscardDeleted(Uuid topicId) => Attempt("discard deleted topic", () => Kept.Discard(topicId));

    /// <summary>Deletes one of <see cref="KeptLogs.Strays"/>; false if the directory has failed. It waits for the disk.</summary>
    public bool DiscardStray(string path) => Attempt("discard stray log", () => Kept.DiscardStray(path));

    /// <summary>Makes one of its logs durable; false if the directory has failed or is full. It waits for the disk.</summary>
    public bool Flush(PartitionLog log) => Attempt("flush", log.Flush);

    /// <summary>Whether it has the directory of a partition, loaded or not. It waits for the disk.</summary>
    public bool HasPartitions()
    {
        string[] names = [];
        if (!IsOffline) Attempt("list", () => names = Store.DirectoryNames(Path));
        return Array.Exists(names, static name => SegmentName.TryParseDirectory(name, out string topic, out int partition)
            && new TopicPartition(topic, partition) != MetadataTopic.Partition);
    }

    /// <summary>Gives the directory its identity (format, or the first start without one).</summary>
    public void WriteMeta(MetaProperties meta, DateTimeOffset writtenAt)
    {
        meta.Write(Store, writtenAt);
        Meta = meta;
    }

    /// <summary>Checks that a partition can get a directory of its own. A controller on another file system may allow any name.</summary>
    /// <exception cref="StorageException">It cannot; the log directory stays online.</exception>
    internal void RequireNameFor(TopicPartition topicPartition)
    {
        string name = topicPartition.ToString();
        string? problem = TopicNameRules.IsPortable(topicPartition.Topic) ? null : NameRules.FindProblem(topicPartition.Topic);
        if (problem is null && Store.DirectoryExists(System.IO.Path.Combine(Path, name)) && !Store.DirectoryNames(Path).Contains(name))
        {
            problem = $"The directory {name} belongs to another topic, because the file system ignores case.";
        }

        if (problem is not null) throw new StorageException(Path, $"create log {name}", new IOException(problem));
    }

    /// <summary>Whether the volume has more free space than its reserve, and than a few batches would take.</summary>
    internal bool HasRoom()
    {
        const long EnoughBytes = 16 * 1024 * 1024;
        const int EnoughShareOfVolume = 50;

        // Where the system does not say, only a write can tell.
        return !Reserve.IsReached
            && (Reserve.Space() is not { } space || space.FreeBytes >= Math.Min(EnoughBytes, space.TotalBytes / EnoughShareOfVolume));
    }

    /// <exception cref="DirectoryInUseException">Another broker uses the directory.</exception>
    internal void Open()
    {
        Attempt("open", () =>
        {
            Store.CreateDirectory(Path);
            _lock = Store.TryLock() ?? throw new DirectoryInUseException(Path);
            ReadMeta();
            LastRun = LastRun.Observe(Store);
        });
    }

    /// <summary>
    /// Takes the clean-shutdown marker away (before any log is loaded, so that a crash while loading is seen as one) and reads the
    /// checkpoints.
    /// </summary>
    internal void ReadCheckpoints()
    {
        Attempt("read checkpoints", () =>
        {
            if (WasCleanShutdown) CleanShutdownMarker.Delete(Store);
            if (IsCopyOfRunningNode) ForgetCleanedOffsets();
            CheckpointFile[] files = [RecoveryPoints, LogStartOffsets, HighWatermarks, IncompleteEnds, AbsentEnds, CleanedOffsets];
            foreach (CheckpointFile file in files) file.Load(Environment.Logger);
        });
    }

    /// <summary>Marks a copy that its run record does not reveal. The mark lasts until the logs are loaded, also over a kill.</summary>
    public void MarkAsCopyOfRunningNode()
    {
        LastRun = LastRun with { IsCopyOfRunningNode = true };
        Attempt("write run record", () => RunRecord.MarkAsCopy(Store));
    }

    // A segment may be from before the round that the checkpoint has noted. Its old values would then outlive their tombstones.
    private void ForgetCleanedOffsets()
    {
        StorageLog.CopyOfRunningNode(Environment.Logger, Path);
        Store.Delete(System.IO.Path.Combine(Path, OffsetCheckpoint.CleanerFile));
        Store.SyncDirectory(Path);
    }

    /// <summary>Shared by all directories of a log store.</summary>
    internal ProducerMemory? Producers { get; set; }

    internal LogLoader LoaderOf(string path, TopicPartition name, LogConfig config, long wallClockMs) =>
        new(Store, Environment.Logger, path, name, config, wallClockMs) { Producers = Producers };

    /// <summary>Whether the last run has lost anything. Call it once the logs of all directories are open.</summary>
    internal DirectoryVerdict Judge(IEnumerable<LogVerdict> loaded, Predicate<TopicPartition> isOpen) => DirectoryVerdict.Of(
        LastRun, Environment.Run.LogsChecksum, loaded,
        from key in RecoveryPoints.AtStart.Keys.Union(HighWatermarks.AtStart.Keys)
        let name = new TopicPartition(key.Topic, key.Partition)
        where !isOpen(name)
        select (name, CheckpointOf(key)));

    /// <summary>Keeps the verdict for the next start, in case this run ends before it gets its own epoch.</summary>
    /// <param name="epoch">See <see cref="DirectoryVerdict.PreviousBrokerEpoch"/>.</param>
    /// <param name="flush">Makes the logs durable, which surfaces any write error that the kernel has not reported yet.</param>
    internal void ContinueLastRun(long epoch, Action flush) => Attempt("write run record", () =>
    {
        if (epoch < 0)
        {
            Environment.Run.Forget();
            return;
        }

        if (!WasCleanShutdown) flush();
        Environment.Run.Begin(epoch);
        PreviousBrokerEpoch = epoch;
    });

    internal void MarkClean(long brokerEpoch) => Attempt("write marker", () =>
    {
        CleanShutdownMarker.Write(Store, brokerEpoch);
        Environment.Run.Forget();
    });

    /// <summary>Runs work on the directory; a failure fences it, a full disk leaves the work undone.</summary>
    internal bool Attempt(string operation, Action work)
    {
        if (IsOffline)
        {
            return false;
        }

        try
        {
            work();
            Environment.Failing.Forget(operation, Path);
            return true;
        }
        catch (DiskFullException)
        {
            Environment.NoteDiskFull(operation, Path, FailureTraits.Lapsing);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause) && cause is not DirectoryInUseException)
        {
            Environment.Fence(operation, cause);
        }

        return false;
    }

    /// <summary>As <see cref="Attempt"/>, but work that has found no room is repeated by <see cref="RetryPutOff"/>.</summary>
    internal void AttemptUntilDone(string operation, Action work)
    {
        if (!Attempt(operation, work) && !IsOffline) _putOff[operation] = work;
    }

    /// <summary>Does not block.</summary>
    internal void RetryPutOff()
    {
        foreach ((string operation, Action work) in _putOff)
        {
            if (_putOff.TryRemove(operation, out _)) _lane.Post(() => AttemptUntilDone(operation, work));
        }
    }

    /// <summary>Ends background work; what was posted is done first.</summary>
    internal void StopLane() => (_lane as IDisposable)?.Dispose();

    public void Dispose()
    {
        StopLane();
        _lock?.Dispose();
    }

    private void ReadMeta()
    {
        string path = System.IO.Path.Combine(Path, MetaProperties.FileName);
        Meta = MetaProperties.Read(Store, out Integrity integrity);
        if (integrity == Integrity.Damaged) StorageLog.MetaChanged(Environment.Logger, path);
        if (integrity != Integrity.Corrected) return;

        StorageLog.BitCorrected(Environment.Logger, path);
        Meta!.Write(Store, DateTimeOffset.FromUnixTimeMilliseconds(Store.ModifiedMs(path)));
    }
}
