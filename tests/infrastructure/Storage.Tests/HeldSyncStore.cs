using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>A log store with its real threads, on a disk that does not complete one sync until the test releases it.</summary>
internal sealed class HeldSyncStore : IDisposable
{
    /// <summary>Each record fills a segment.</summary>
    public static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 130, FileDeleteDelayMs = 0 };

    // Only a failing test waits that long.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly TestDirectory _directory = TestDirectory.InMemory();
    private readonly TaskCompletionSource<string> _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new();
    private readonly ThreadLocal<string> _lastSynced = new();
    private int _syncsLeft;
    private int _appends;
    private long _nowMs = TestLog.WallClockMs;

    /// <param name="heldSync">Which of the coming syncs is held, from 1.</param>
    public HeldSyncStore(int heldSync)
    {
        Disk = new(_directory.Path);
        LogStoreOptions options = new() { Directories = [Disk.Root], RecoveryStateMs = 0, RecoveryStateBytesMin = 1_000 };
        Logs = LogStore.Open(options, new TestLog.FixedTime(), NullLogger.Instance, _ => Disk);
        Logs.Load(_ => Config);
        Logs.StartCleaner(static () => new() { BackoffMs = 5 });
        Log = Create(TestLog.Partition.Topic);
        TestLog.WaitForLane(Logs);
        _syncsLeft = heldSync;
        Disk.BeforeSync = Hold;
    }

    public FaultyFileStore Disk { get; }

    public LogStore Logs { get; }

    public PartitionLog Log { get; }

    /// <summary>The file whose content or name waits for the sync; null before that.</summary>
    public string? HeldPath => _held.Task.IsCompleted ? _held.Task.Result : null;

    /// <summary>A new log with four records.</summary>
    public PartitionLog Create(string topic)
    {
        PartitionLog log = Logs.GetOrCreate(new(topic, 0), TestLog.TopicId, Config);
        Append(log, 4);
        return log;
    }

    /// <summary>Each record has a leader epoch of its own, so that each flush has epochs to write.</summary>
    public void Append(PartitionLog log, int count)
    {
        for (; count > 0; count--, _appends++)
        {
            AppendOutcome outcome = log.Append(Keyed.Batch("key", $"{_appends}"), new(_appends, AppendOrigin.Client, TestLog.WallClockMs));
            Assert.Equal(ErrorCode.None, outcome.Error);
            log.UpdateHighWatermark(log.LogEndOffset);
        }
    }

    /// <summary>Lets so much time pass that all periodic work is due.</summary>
    public void Tick() => Logs.Tick(Logs.Directories[0], _nowMs += 3_600_000);

    public void TickWith(LogConfig config)
    {
        Log.Config = config;
        Tick();
    }

    public void TickUntil(string what, Func<bool> isDone) => Await(what, () =>
    {
        Tick();
        return isDone();
    });

    public void Compact(PartitionLog log, Func<bool> until)
    {
        log.Config = Config with { IsCompacted = true };
        Await("the log is compacted", () => log.CleanedUpTo > 0 || until());
        log.Config = Config;
    }

    public long CheckpointOf(string fileName, PartitionLog log) =>
        OffsetCheckpoint.Read(Disk, fileName)!.GetValueOrDefault((log.TopicPartition.Topic, 0));

    public void Unheld(Action work)
    {
        Disk.BeforeSync = null;
        work();
        Disk.BeforeSync = Hold;
    }

    /// <summary>False if the background work has ended with fewer syncs.</summary>
    public bool AwaitHeldSync()
    {
        SpinWait.SpinUntil(() => HeldPath is not null || TestLog.IsIdle(Logs));
        return HeldPath is not null;
    }

    public void RequireEnd(Action operation) => Assert.True(
        Task.Factory.StartNew(operation, TaskCreationOptions.LongRunning).Wait(2 * Timeout),
        $"An operation waits for the sync of {HeldPath}.");

    public void Release() => _released.TrySetResult();

    /// <summary>The work that was overtaken must neither fail the directory, nor leave files that mislead the next start.</summary>
    public void CheckRestart()
    {
        TestLog.WaitForLane(Logs);
        var last = Logs.Logs.ToDictionary(static log => log.TopicPartition, Describe);
        Logs.Dispose();
        Assert.Null(Logs.Directories[0].Failure);

        using var restarted = TestLog.Open(Disk.Root, Config with { Tiering = Log.Config.Tiering });
        Assert.Equal(last, restarted.Store.Logs.ToDictionary(static log => log.TopicPartition, Describe));
    }

    public void Dispose()
    {
        Release();
        if (!Logs.Logs.All(static log => log.IsClosed)) Logs.Dispose();
        _lastSynced.Dispose();
        _directory.Dispose();
    }

    private static string Describe(PartitionLog log) => $"{log.LogStartOffset} to {log.LogEndOffset}, damaged: {log.Damage.IsKnown}, "
        + $"{string.Join(' ', log.Epochs)}, {Keyed.ReadAll(log, Math.Max(log.LogStartOffset, log.LogEndOffset - 1)).LastOrDefault()}";

    private void Await(string what, Func<bool> isDone) =>
        Assert.True(SpinWait.SpinUntil(isDone, Timeout), $"Not while the sync of {HeldPath} is held: {what}.");

    private void Hold(string path)
    {
        // The sync of the log directory makes the name of the checkpoint durable that the same thread has just written.
        if (path != Disk.Root) _lastSynced.Value = path;
        if (Interlocked.Decrement(ref _syncsLeft) != 0) return;
        _held.SetResult(_lastSynced.Value ?? path);
        _released.Task.Wait();
    }
}
