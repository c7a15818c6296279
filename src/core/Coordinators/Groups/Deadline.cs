namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// A timer that is either set to one point in time or unset. Postponing it, as every heartbeat does, only updates a field; the queue
/// notices when the old time arrives. Create one with <see cref="DeadlineQueue.Make"/>.
/// </summary>
public sealed class Deadline
{
    /// <summary>Not set.</summary>
    public const long Never = long.MaxValue;

    private readonly DeadlineQueue _queue;

    internal Deadline(DeadlineQueue queue, Action<ShardStep> reached)
    {
        _queue = queue;
        Reached = reached;
    }

    /// <summary>When it is due, on the monotonic scale.</summary>
    public long DueMs { get; private set; } = Never;

    public bool IsSet => DueMs != Never;

    internal Action<ShardStep> Reached { get; }

    /// <summary>The earliest time for which the queue holds this deadline; <see cref="Never"/> when it does not.</summary>
    internal long QueuedMs { get; set; } = Never;

    /// <summary>Sets or moves the deadline.</summary>
    public void Set(long dueMs)
    {
        DueMs = dueMs;
        if (dueMs < QueuedMs) _queue.Enqueue(this);
    }

    public void Cancel() => DueMs = Never;
}
