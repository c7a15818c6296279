namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// All deadlines of a shard in one heap. A postponed deadline stays in place until its old time arrives and is reinserted then. So a member
/// costs one heap operation per session timeout, not one per heartbeat.
/// </summary>
public sealed class DeadlineQueue
{
    // Old entries that are nearly due are reinserted together; otherwise each member would cause a separate wake-up.
    private const long LookAheadMs = 1_000;

    private readonly PriorityQueue<Deadline, long> _heap = new();
    private Deadline? _last;

    /// <summary>Makes a deadline that is not set.</summary>
    /// <param name="reached">What happens when it is due; the deadline is not set any more when this is called.</param>
    public Deadline Make(Action<ShardStep> reached) => new(this, reached);

    /// <summary>
    /// When to call <see cref="RunNext"/> next: no deadline is due before, and perhaps none is due then. <see cref="Deadline.Never"/> when
    /// there is none.
    /// </summary>
    public long NextMs() => _heap.TryPeek(out _, out long queuedMs) ? queuedMs : Deadline.Never;

    /// <summary>
    /// Runs the earliest deadline that is due by <see cref="ShardStep.NowMs"/>, if any. Each runs in its own step, so that one failed
    /// append does not affect the others.
    /// </summary>
    public void RunNext(ShardStep step)
    {
        _last = null;
        Settle(step.NowMs + LookAheadMs);
        if (NextMs() > step.NowMs) return;
        Deadline deadline = _heap.Dequeue();
        deadline.QueuedMs = Deadline.Never;
        Settle(step.NowMs + LookAheadMs);
        deadline.Cancel();
        _last = deadline;
        deadline.Reached(step);
    }

    /// <summary>
    /// Reschedules the deadline that <see cref="RunNext"/> last ran, because its append failed, unless it has been set again.
    /// </summary>
    public void RunAgain(long dueMs)
    {
        if (_last is { IsSet: false }) _last.Set(dueMs);
        _last = null;
    }

    internal void Enqueue(Deadline deadline)
    {
        deadline.QueuedMs = deadline.DueMs;
        _heap.Enqueue(deadline, deadline.DueMs);
    }

    /// <summary>Reinserts postponed deadlines up to a time. The top of the heap is then either accurate or later than that time.</summary>
    private void Settle(long untilMs)
    {
        while (_heap.TryPeek(out Deadline? deadline, out long queuedMs) && queuedMs <= untilMs)
        {
            bool isCurrent = queuedMs == deadline.QueuedMs;
            if (isCurrent && queuedMs == deadline.DueMs) return;
            if (isCurrent && deadline.IsSet)
            {
                deadline.QueuedMs = deadline.DueMs;
                _heap.DequeueEnqueue(deadline, deadline.DueMs);
                continue;
            }

            _heap.Dequeue();
            if (isCurrent) deadline.QueuedMs = Deadline.Never;
        }
    }
}
