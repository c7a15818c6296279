using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage;

/// <summary>What the logs of one log directory share.</summary>
/// <param name="clock">Decides what has expired. Without it, the times that callers pass are believed.</param>
public sealed class LogEnvironment(
    IFileStore store, IStorageLane lane, ILogger? logger = null, long? reserveBytes = null, ExpiryClock? clock = null,
    FailingWork? failing = null)
{
    private readonly Supervisor _supervisor = Supervisor.Current;

    // Created in advance, because the heap may be full when it is needed.
    private readonly StorageException _halted = new(store.Root, "write", new IOException("The node has failed unexpectedly."));
    private StorageException? _failure;
    private GroupCommit? _logStartWrites;
    private int _logCount;

    public IFileStore Store { get; } = store;

    public IStorageLane Lane { get; } = lane;

    public DiskActivity Disk { get; } = new(lane);

    public ILogger Logger { get; } = logger ?? NullLogger.Instance;

    public DiskReserve Reserve { get; } = new(store, reserveBytes, logger ?? NullLogger.Instance);

    /// <summary>What the next process learns of this one if it is killed.</summary>
    internal RunRecord Run { get; } = new(store);

    internal CheckpointFile RecoveryPoints { get; } = new(store, OffsetCheckpoint.RecoveryPointFile);

    internal SegmentRemover Remover { get; } = new(store);

    internal DirectoryRemover Directories { get; } = new(store, logger ?? NullLogger.Instance);

    internal DamageReports Damaged { get; } = new();

    /// <inheritdoc cref="ExpiryClock.Read"/>
    internal ExpiryTime ReadClock(long wallClockMs) => clock?.Read(wallClockMs) ?? ExpiryTime.At(wallClockMs);

    /// <summary>The Unix time by which the producers of a log expire.</summary>
    internal long ProducerClockMs(LogConfig config, long wallClockMs) => ReadClock(wallClockMs).For(config.ProducerExpirationMs);

    internal HeapReadBudget HeapReads { get; set; } = HeapReadBudget.OfProcess;

    /// <summary>Null outside a log store.</summary>
    internal KeptLogs? Kept { get; set; }

    /// <summary>Null outside a log store.</summary>
    internal RecoveryStateQueue? RecoveryStates { get; set; }

    /// <summary>Null unless <see cref="LogStoreOptions.SyncsSoleReplicas"/>.</summary>
    internal UnsyncedLogs? Unsynced { get; set; }

    /// <summary>The logs that have changed since their last periodic work.</summary>
    internal ConcurrentQueue<TopicPartition> Changed { get; } = new();

    /// <summary>Whether the logs are about to be closed, which flushes all of them together.</summary>
    internal bool IsClosing { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>What fenced the directory; null while it is healthy. All directories of a node that has failed are fenced.</summary>
    public StorageException? Failure => Volatile.Read(ref _failure) ?? (_supervisor.Failure is null ? null : _halted);

    internal FailingWork Failing { get; } = failing ?? new(Workers.Time);

    /// <summary>How many logs of partitions are open; that of the metadata is not counted.</summary>
    public int LogCount => Volatile.Read(ref _logCount);

    internal void LogOpened(TopicPartition topicPartition) => _ = topicPartition == MetadataTopic.Partition
        ? 0 : Interlocked.Increment(ref _logCount);

    internal void LogClosed(TopicPartition topicPartition) => _ = topicPartition == MetadataTopic.Partition
        ? 0 : Interlocked.Decrement(ref _logCount);

    /// <inheritdoc cref="LogStore.WatchFlushes"/>
    internal event Action<TimeSpan>? Flushed;

    /// <summary>Raised when the log start offsets must be durable now. A handler throws an <see cref="IOException"/> if it fails.</summary>
    internal event Action? LogStartsRequired;

    internal void WriteLogStarts() => LogStartsRequired?.Invoke();

    /// <summary>As <see cref="WriteLogStarts"/>, but a full disk is no error: deleting records is how it gets room again.</summary>
    internal ErrorCode TryWriteLogStarts()
    {
        try
        {
            WriteLogStarts();
        }
        catch (IOException)
        {
            // The directory has logged it.
        }

        return Failure is null ? ErrorCode.None : ErrorCode.KafkaStorageError;
    }

    /// <summary>Calls <see cref="TryWriteLogStarts"/> on a thread of the directory, once for all logs that wait. Does not block.</summary>
    internal Task<ErrorCode> WriteLogStartsSoon() =>
        LazyInitializer.EnsureInitialized(ref _logStartWrites, () => new GroupCommit(TryWriteLogStarts)).Request(Disk);

    /// <summary>Called once, with the first failure.</summary>
    public event Action<StorageException>? Failed;

    /// <summary>
    /// Raised when a truncation has lowered a recovery point. The checkpoint must be written at once, or it would mislead a later start; a
    /// handler throws <see cref="DiskFullException"/> if there is no room.
    /// </summary>
    internal event Action? RecoveryPointLowered;

    /// <summary>Raised when a log must be compacted again from an earlier offset. A handler makes that durable, or throws.</summary>
    internal event Action? CleanedOffsetLowered;

    internal void OnCleanedOffsetLowered() => CleanedOffsetLowered?.Invoke();

    internal void OnFlushed(TimeSpan duration) => Flushed?.Invoke(duration);

    internal void OnRecoveryPointLowered() => RecoveryPointLowered?.Invoke();

    /// <summary>For work that may not be needed again.</summary>
    internal Exception? Attempt(string operation, string log, Action work) =>
        Attempt(operation, log, work, static work => work(), FailureTraits.Lapsing);

    /// <summary>
    /// Runs background work on one log, and handles failures so that they end neither the work on other logs nor the process. A full disk
    /// postpones the work, a file failure fences the directory, a log closed meanwhile is ignored, and anything else is logged.
    /// </summary>
    /// <returns>What went wrong; null when the work is done.</returns>
    /// <exception cref="OperationCanceledException">The broker stops.</exception>
    internal Exception? Attempt<T>(string operation, string log, T subject, Action<T> work, FailureTraits whenFull = FailureTraits.None)
    {
        try
        {
            work(subject);
            Failing.Forget(operation, log);
            return null;
        }
        catch (OperationCanceledException)
        {
            throw;
        }
        catch (Exception cause)
        {
            if (cause is DiskFullException)
            {
                NoteDiskFull(operation, log, whenFull);
            }
            else if (FileErrors.IsFileFailure(cause))
            {
                Fence(operation, cause);
            }
            else if (cause is not ObjectDisposedException && Failing.Note(operation, log, cause))
            {
                StorageLog.WorkFailed(Logger, cause, operation, log);
            }

            return cause;
        }
    }

    internal void NoteDiskFull(string operation, string log, FailureTraits traits)
    {
        if (Failing.Note(operation, log, $"no room on {Store.Root}", traits)) StorageLog.DiskFull(Logger, Store.Root, operation, log);
    }

    /// <summary>
    /// Runs renames and deletions that cannot be left half done. If one fails, even for lack of space, memory and files no longer agree:
    /// the directory is fenced, and the next start completes or undoes the change as it does after a crash.
    /// </summary>
    /// <exception cref="StorageException">The directory is fenced now.</exception>
    internal void CompleteOrFence(string operation, Action change)
    {
        ThrowIfHalted();
        try
        {
            change();
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            throw Fence(operation, cause);
        }
        catch (Exception cause) when (cause is not (ObjectDisposedException or AbandonedWorkException))
        {
            Interrupted(cause);
            throw;
        }
    }

    /// <summary>
    /// Called, under the locks of a change to a log, when an exception has interrupted it. Errors of files have their own handling. After
    /// any other, memory and files may disagree: nothing more is acknowledged or checkpointed, and the node stops. It allocates nothing.
    /// </summary>
    internal void Interrupted(Exception cause)
    {
        if (FileErrors.IsFileFailure(cause)) return;
        Interlocked.CompareExchange(ref _failure, _halted, null);
        _supervisor.Fail(cause);
    }

    /// <summary>Refuses a change once memory cannot be trusted. A directory with a failed disk may still be truncated.</summary>
    internal void ThrowIfHalted()
    {
        if (Failure == _halted) throw _halted;
    }

    /// <summary>Fences the directory: nothing on it is acknowledged any more.</summary>
    public StorageException Fence(string operation, Exception cause)
    {
        var failure = cause as StorageException ?? new StorageException(Store.Root, operation, cause);
        if (Failure is null && Interlocked.CompareExchange(ref _failure, failure, null) is null)
        {
            StorageLog.DirectoryFailed(Logger, Store.Root, failure.Message);
            Failed?.Invoke(failure);
        }

        return failure;
    }
}
