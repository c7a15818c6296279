using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>The clocks of a broker's machine, with timers that are events of one process.</summary>
internal sealed class ProcessClock(BrokerProcess broker) : TimeProvider
{
    public override long TimestampFrequency => broker.Machine.Clock.TimestampFrequency;

    public override long GetTimestamp() => broker.Machine.Clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => broker.Machine.Clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        EventTimer timer = new(broker, () => callback(state));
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
