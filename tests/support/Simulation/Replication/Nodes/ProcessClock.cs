namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>The clocks of a broker's machine, with timers that are events of one process.</summary>
/// <param name="broker">The process.</param>
/// <param name="around">Runs the callback of each timer; null to call it directly.</param>
internal sealed class ProcessClock(BrokerProcess broker, Action<Action>? around = null) : TimeProvider
{
    public override long TimestampFrequency => broker.Machine.Clock.TimestampFrequency;

    public override long GetTimestamp() => broker.Machine.Clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => broker.Machine.Clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Action fire = () => callback(state);
        EventTimer timer = new(broker, around is null ? fire : () => around(fire));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class EventTimer(Actor owner, Action fire) : ITimer
    {
        private TaskCompletionSource _replaced = new();
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _replaced.SetResult();
            _replaced = new TaskCompletionSource();
            if (_isDisposed || dueTime == Timeout.InfiniteTimeSpan) return !_isDisposed;
            owner.History.Timeline.Add(owner, (long)dueTime.TotalMilliseconds, Fire, unless: _replaced.Task);
            return true;

            void Fire()
            {
                Change(period, period);
                fire();
            }
        }

        public void Dispose()
        {
            _isDisposed = true;
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
