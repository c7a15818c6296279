namespace KafkaCompatBroker.Http.Tests;

/// <summary>A clock that moves only when the test advances it. Timers fire once, on the test's thread.</summary>
internal sealed class TestClock : TimeProvider
{
    private readonly List<Timer> _timers = [];
    private long _nowTicks = TimeSpan.TicksPerDay;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public int PendingTimers
    {
        get
        {
            lock (_timers) return _timers.Count;
        }
    }

    public override long GetTimestamp() => Interlocked.Read(ref _nowTicks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Timer timer = new(this, GetTimestamp() + dueTime.Ticks, () => callback(state));
        lock (_timers) _timers.Add(timer);
        return timer;
    }

    public void Advance(TimeSpan span)
    {
        long nowTicks = Interlocked.Add(ref _nowTicks, span.Ticks);
        List<Timer> due;
        lock (_timers)
        {
            due = _timers.FindAll(timer => timer.DueTicks <= nowTicks);
            _timers.RemoveAll(due.Contains);
        }

        due.ForEach(static timer => timer.Fire());
    }

    private sealed class Timer(TestClock clock, long dueTicks, Action fire) : ITimer
    {
        public long DueTicks => dueTicks;

        public void Fire() => fire();

        public bool Change(TimeSpan dueTime, TimeSpan period) => false;

        public void Dispose()
        {
            lock (clock._timers) clock._timers.Remove(this);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
