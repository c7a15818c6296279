using System.Diagnostics;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>
/// The thread that detects a slow disk. Appends run on the thread of their request, which is fastest while the page cache absorbs them.
/// When one overruns, the watcher marks its directory as slow, so that later appends go to that directory's threads, and replaces the
/// blocked threads. The watcher sleeps while nothing is written.
/// </summary>
internal sealed class DiskWatcher : IDisposable
{
    // A write overruns when two samples see it. Each sample costs a wake-up.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);

    // While no sample has met a call for a second, few clients write, and the samples would be a large part of all wake-ups.
    private static readonly TimeSpan QuietInterval = 4 * Interval;
    private const long QuietAfterMs = 1_000;

    private readonly (LogDirectory Directory, DiskHealth Health)[] _directories;
    private readonly NetworkServer _network;
    private readonly StalledDirectories _stalls;
    private readonly BlockedPoolThreads _pool = new();
    private readonly AutoResetEvent _wake = new(initialState: false);
    private readonly ManualResetEvent _stopping = new(initialState: false);
    private readonly Thread _thread;
    private long _quietMs;

    /// <param name="directories">The log directories.</param>
    /// <param name="stallTimeoutMs">log.dir.stall.timeout.ms.</param>
    /// <param name="network">Has the threads that serve sockets.</param>
    /// <param name="stalls">Acts on directories that have stalled.</param>
    public DiskWatcher(IReadOnlyList<LogDirectory> directories, long stallTimeoutMs, NetworkServer network, StalledDirectories stalls)
    {
        _directories = [.. directories.Select(directory => (directory, new DiskHealth(stallTimeoutMs)))];
        _network = network;
        _stalls = stalls;
        foreach (LogDirectory directory in directories) directory.Disk.IsWatched = true;
        _thread = Supervisor.Current.NewThread("disk watcher", Run);
        _thread.Start();
    }

    // The events are left to the finalizer: a write that begins now may still signal one.
    public void Dispose()
    {
        _stopping.Set();
        _wake.Set();
        _thread.Join();
    }

    private void Run()
    {
        Action wake = () => _wake.Set();
        do
        {
            foreach ((LogDirectory directory, _) in _directories) directory.Disk.WakeOnNextCall(wake);
            _wake.WaitOne();
        }
        while (SampleWhileBusy());

        _pool.Compensate(0);
    }

    // False when the broker stops.
    private bool SampleWhileBusy()
    {
        long sampledTicks = Stopwatch.GetTimestamp();
        while (!_stopping.WaitOne(_quietMs < QuietAfterMs ? Interval : QuietInterval))
        {
            long nowTicks = Stopwatch.GetTimestamp();
            if (!Sample((long)Stopwatch.GetElapsedTime(sampledTicks, nowTicks).TotalMilliseconds)) return true;
            sampledTicks = nowTicks;
        }

        return false;
    }

    // False when no directory needs another sample.
    private bool Sample(long elapsedMs)
    {
        bool isBusy = false;
        int blockedWrites = 0;
        _quietMs += elapsedMs;
        foreach ((LogDirectory directory, DiskHealth health) in _directories)
        {
            DiskActivity disk = directory.Disk;
            CallSample writes = disk.Writes.Sample();
            CallSample syncs = disk.Syncs.Sample();
            health.Update(writes, syncs, disk.TakeLongWrites(), elapsedMs);
            disk.IsSlow = health.IsSlow;
            _stalls.Update(directory, health);
            blockedWrites += writes.HasOverrun ? writes.Count : 0;
            if (health.IsSlow || writes.Count + syncs.Count > 0) _quietMs = 0;
            isBusy |= health.IsSlow || writes.Count + syncs.Count > 0 || writes.HasProgress || syncs.HasProgress;
        }

        if (blockedWrites > 0) _network.ReplaceBlockedThreads(Interval);
        _pool.Compensate(blockedWrites);
        return isBusy;
    }
}
