namespace KafkaCompatBroker.Threading;

/// <summary>The system's clock with timers that fire on <see cref="Workers"/>. One thread waits for them all. Thread-safe.</summary>
internal sealed class WorkerTime : TimeProvider
{
    private readonly SortedSet<WorkerTimer> _timers =
        new(Comparer<WorkerTimer>.Create(static (one, other) => (one.DueMs, one.Id).CompareTo((other.DueMs, other.Id))));

    private long _lastId;
    private long _wakesAtMs;
    private bool _hasThread;

    private long NowMs => (long)GetElapsedTime(0).TotalMilliseconds;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        WorkerTimer timer = new(this, Interlocked.Increment(ref _lastId), callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private bool Schedule(WorkerTimer timer, TimeSpan dueTime, TimeSpan period)
    {
        lock (_timers)
        {
            _timers.Remove(timer);
            if (timer.IsDisposed) return false;
            if (dueTime == Timeout.InfiniteTimeSpan) return true;

            // Rounded up, because NowMs is rounded down and a timer must not fire early.
            timer.DueMs = NowMs + (long)Math.Ceiling(dueTime.TotalMilliseconds) + 1;
            timer.PeriodMs = (long)period.TotalMilliseconds;
            _timers.Add(timer);
            if (!_hasThread) Workers.StartShared("kafka-timers", Work);
            else if (timer.DueMs < _wakesAtMs) Monitor.Pulse(_timers);
            _hasThread = true;
            return true;
        }
    }

    private void Work()
    {
        lock (_timers)
        {
            while (_timers.Count > 0)
            {
                long nowMs = NowMs;
                _wakesAtMs = Math.Min(FireDue(nowMs), nowMs + WorkerPool.IdleMsMax);
                Monitor.Wait(_timers, (int)(_wakesAtMs - nowMs));
            }

            _hasThread = false;
        }
    }

    /// <summary>Returns when the next timer is due.</summary>
    private long FireDue(long nowMs)
    {
        while (_timers.Min is { } timer)
        {
            if (timer.DueMs > nowMs) return timer.DueMs;
            Workers.Queue(timer);
            _timers.Remove(timer);
            if (timer.PeriodMs <= 0) continue;
            timer.DueMs = nowMs + timer.PeriodMs;
            Workers.RetryWithoutMemory(static state => state.All.Add(state.Timer), (All: _timers, Timer: timer));
        }

        return long.MaxValue;
    }

    private sealed class WorkerTimer(WorkerTime time, long id, TimerCallback callback, object? state) : ITimer, IThreadPoolWorkItem
    {
        private volatile bool _isDisposed;

        public long Id => id;

        public long DueMs { get; set; }

        public long PeriodMs { get; set; }

        public bool IsDisposed => _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period) => time.Schedule(this, dueTime, period);

        public void Execute()
        {
            if (!_isDisposed) callback(state);
        }

        public void Dispose()
        {
            _isDisposed = true;
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        /// <summary>Unlike the system's timers, it does not wait for a callback that is running.</summary>
        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
