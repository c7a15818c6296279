using System.Diagnostics;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// How the disk of one log directory responds to the writes that clients and replication wait for. While it is quick they run on the
/// thread of their request; while it is slow, on threads of the directory. A watcher samples the calls and sets the state; without one
/// the disk always counts as quick. Any thread.
/// </summary>
public sealed class DiskActivity(IStorageLane lane)
{
    // A write to the page cache takes microseconds. Several long ones in a row are the disk; one alone may be the scheduler.
    private const int LongWritesInARow = 3;
    private const int AppendsPerTiming = 8;
    private const long LongWriteNanoseconds = 2_000_000;
    private const long LongWriteNanosecondsPerByte = 10;

    private volatile Action? _wakeWatcher;
    private volatile Completion? _stall;
    private volatile bool _isSlow;
    private volatile bool _isHanging;
    private int _longWrites;

    /// <summary>Appends and truncations, with their waits for the log.</summary>
    public PendingCalls Writes { get; } = new();

    /// <summary>Syncs that acknowledgements wait for.</summary>
    public PendingCalls Syncs { get; } = new();

    /// <summary>Whether a watcher samples the calls.</summary>
    public bool IsWatched { get; set; }

    /// <summary>Whether a thread that serves others too must leave writes to <see cref="Start"/>. Set by the watcher.</summary>
    public bool IsSlow
    {
        get => _isSlow;
        set => _isSlow = value;
    }

    /// <summary>Whether the disk is stalled, or will be unless a write completes soon. Set by the watcher.</summary>
    public bool IsHanging
    {
        get => _isHanging;
        set => _isHanging = value;
    }

    /// <summary>Whether writes or syncs are in progress and none has completed for long. Set by the watcher.</summary>
    public bool IsStalled
    {
        get => _stall is not null;
        set
        {
            if (value) _stall ??= new();
            else Interlocked.Exchange(ref _stall, null)?.SetResult();
        }
    }

    /// <summary>Completes when the disk is not stalled.</summary>
    public Task StallEnded => _stall?.Task ?? Task.CompletedTask;

    /// <summary>Counts a write until the result is disposed.</summary>
    public PendingCall BeginWrite() => Begin(Writes);

    /// <summary>Counts a sync until the result is disposed.</summary>
    public PendingCall BeginSync() => Begin(Syncs);

    /// <summary>Runs work on a thread of the directory, beside other work. It must not throw.</summary>
    public void Start(Action work) => lane.Start(work);

    /// <summary>
    /// To be awaited before a write: continues on a thread of the directory if the disk is slow. Not if it is stalled: the write is
    /// refused then, and all those threads may hang.
    /// </summary>
    public ThreadSwitch SwitchIfSlow() => new(this);

    /// <summary>Whether the last writes all took long, though each may have ended between two samples. For the watcher.</summary>
    public bool TakeLongWrites() => Volatile.Read(ref _longWrites) >= LongWritesInARow && Interlocked.Exchange(ref _longWrites, 0) > 0;

    /// <summary>Lets the watcher sleep: <paramref name="wake"/> is called once, when a call begins or is in progress already.</summary>
    public void WakeOnNextCall(Action wake)
    {
        Interlocked.Exchange(ref _wakeWatcher, wake);
        if (Writes.Count + Syncs.Count > 0) WakeWatcher();
    }

    /// <summary>Reads the clock before some appends of a log, and before all while they take long; 0 otherwise.</summary>
    internal long StartTiming(ref int appendsOfLog) =>
        appendsOfLog++ % AppendsPerTiming == 0 || _longWrites > 0 || _isSlow ? Stopwatch.GetTimestamp() : 0;

    /// <summary>Notes how long an append spent in the file system.</summary>
    internal void EndTiming(long startedTicks, int bytes)
    {
        if (startedTicks == 0) return;
        if (Stopwatch.GetElapsedTime(startedTicks).TotalNanoseconds > LongWriteNanoseconds + (bytes * LongWriteNanosecondsPerByte))
        {
            Interlocked.Increment(ref _longWrites);
        }
        else if (_longWrites is > 0 and < LongWritesInARow)
        {
            _longWrites = 0;
        }
    }

    private PendingCall Begin(PendingCalls calls)
    {
        PendingCall call = new(calls);
        if (_wakeWatcher is not null) WakeWatcher();
        return call;
    }

    private void WakeWatcher() => Interlocked.Exchange(ref _wakeWatcher, null)?.Invoke();

    /// <summary>The awaitable of <see cref="SwitchIfSlow"/>.</summary>
    public readonly struct ThreadSwitch(DiskActivity disk) : INotifyCompletion
    {
        public bool IsCompleted => !disk.IsSlow || disk.IsStalled;

        public ThreadSwitch GetAwaiter() => this;

        public void OnCompleted(Action continuation) => disk.Start(continuation);

        public void GetResult() => _ = disk;
    }
}
