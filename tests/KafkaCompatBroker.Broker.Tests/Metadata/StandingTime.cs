namespace KafkaCompatBroker.Broker.Tests.Metadata;

/// <summary>No timer is ever due: what is waited for a moment only is waited for to its end.</summary>
internal sealed class StandingTime : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
}
