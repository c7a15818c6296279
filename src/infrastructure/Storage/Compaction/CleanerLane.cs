using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>
/// The log cleaner's threads. While there is work, it runs as many as log.cleaner.threads says. A thread that waits for a stalled
/// directory or a sync does not count, so the other logs are still compacted.
/// </summary>
internal sealed class CleanerLane : IDisposable
{
    private const int StallCheckMs = 200;

    private const int WaitMsMax = 60_000;

    private readonly CancellationTokenSource _stopping;
    private readonly Func<CleanerOptions> _options;
    private readonly LogCleaner _cleaner;
    private readonly Func<long> _wallClockMs;
    private readonly Thread _thread;
    private readonly List<Thread> _workers = [];
    private readonly AutoResetEvent _woken = new(initialState: false);
    private volatile bool _hasWork;

    /// <summary>Starts at once.</summary>
    /// <param name="options">The properties in force.</param>
    /// <param name="cleaner">Chooses and runs the rounds.</param>
    /// <param name="wallClockMs">The wall clock.</param>
    /// <param name="stopping">Cancelled when the lane is disposed; the rounds look at it.</param>
    public CleanerLane(Func<CleanerOptions> options, LogCleaner cleaner, Func<long> wallClockMs, CancellationTokenSource stopping)
    {
        _options = options;
        _cleaner = cleaner;
        _wallClockMs = wallClockMs;
        _stopping = stopping;
        _thread = Supervisor.Current.NewThread("cleaner", Work);
        _thread.Start();
    }

    /// <summary>Ends the backoff. Any thread.</summary>
    /// <exception cref="ObjectDisposedException">The lane has stopped.</exception>
    public void Wake() => _woken.Set();

    /// <summary>Cancels the running rounds; segments that they have not swapped in yet are discarded.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _woken.Set();
        _thread.Join();
        _workers.ForEach(static worker => worker.Join());
        _stopping.Dispose();
        _woken.Dispose();
    }

    private void Work()
    {
        do
        {
            if (_options().IsEnabled) RunWorkers();
        }
        while (BackOff());
    }

    // Returns false when the lane is disposed. A wait handle takes at most 24 days, and a long backoff may be lowered while it lasts.
    private bool BackOff()
    {
        for (long waitedMs = 0; ; waitedMs += WaitMsMax)
        {
            int waitMs = (int)Math.Clamp(_options().BackoffMs - waitedMs, 0, WaitMsMax);
            if (_woken.WaitOne(waitMs) || waitMs < WaitMsMax) return !_stopping.IsCancellationRequested;
        }
    }

    // Returns when a worker has found no log that is due. The others finish their rounds meanwhile.
    private void RunWorkers()
    {
        for (_hasWork = true; _hasWork; _workers[^1].Join(StallCheckMs))
        {
            int compactedLogs = _cleaner.CountCompactedLogs();
            if (compactedLogs == 0) _cleaner.NoteIdle(_wallClockMs());
            int threads = Math.Min(_options().Threads, compactedLogs);
            for (int count = CountRunningWorkers(); count < threads; count++)
            {
                Thread worker = Supervisor.Current.NewThread("cleaner", CleanAll);
                if (!worker.TryStartDetached()) break;
                _workers.Add(worker);
            }

            if (_workers.Count == 0) return;
        }
    }

    private int CountRunningWorkers()
    {
        _workers.RemoveAll(static worker => !worker.IsAlive);
        return Math.Max(0, _workers.Count - _cleaner.CountStalledRounds());
    }

    private void CleanAll()
    {
        try
        {
            while (!_stopping.IsCancellationRequested && _options() is { IsEnabled: true, Threads: > 0 } options
                && _cleaner.CleanNext(options, _wallClockMs()))
            {
            }
        }
        catch (OperationCanceledException)
        {
            // The broker stops; the log is as it was.
        }
        finally
        {
            _hasWork = false;
        }
    }
}
