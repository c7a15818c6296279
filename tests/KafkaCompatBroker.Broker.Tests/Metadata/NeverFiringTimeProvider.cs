namespace KafkaCompatBroker.Broker.Tests.Metadata;

/// <summary>A clock whose timers never fire, so a wait with a short timeout lasts until its operation completes.</summary>
internal sealed class NeverFiringTimeProvider : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
}
