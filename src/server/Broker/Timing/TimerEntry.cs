namespace KafkaCompatBroker.Broker.Timing;

/// <summary>Something that has a deadline. Waits in at most one <see cref="TimerQueue"/> at a time.</summary>
public abstract class TimerEntry
{
    internal const int NotQueued = -1;

    internal int Position = NotQueued;
    internal int Shard;
    internal long DueMs;

    /// <summary>Runs on a timer thread when the deadline has passed; must not block.</summary>
    protected internal abstract void OnDue();
}
