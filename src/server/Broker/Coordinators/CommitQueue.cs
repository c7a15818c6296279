using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// Steps that wait, in offset order, until the high watermark reaches the log end offset at the time they ran. A request that times out
/// gets an error. The step's effects stay queued, since its records may still be committed. Used inside the shard's mailbox only.
/// </summary>
internal sealed class CommitQueue(Action<ShardStep> runEffects)
{
    // Timed-out steps are older than the others, so their offsets are lower.
    private readonly Queue<Entry> _overdue = new();
    private readonly Queue<Entry> _entries = new();

    public bool IsEmpty => _overdue.Count == 0 && _entries.Count == 0;

    /// <summary>The high watermark that the first step needs. Only valid when the queue is not empty.</summary>
    public long FirstEndOffset => (_overdue.Count > 0 ? _overdue : _entries).Peek().EndOffset;

    /// <summary>When the oldest step times out; long.MaxValue when no step can time out.</summary>
    public long DeadlineMs => _entries.Count == 0 ? long.MaxValue : _entries.Peek().DeadlineMs;

    public void Add(ShardStep step, long endOffset, long deadlineMs) => _entries.Enqueue(new(step, endOffset, deadlineMs));

    /// <summary>Runs the effects of every committed step and sends its responses.</summary>
    public void Committed(long highWatermark)
    {
        while (!IsEmpty && FirstEndOffset <= highWatermark) Release((_overdue.Count > 0 ? _overdue : _entries).Dequeue().Step);
    }

    /// <summary>Runs a step's effects and sends its responses. A request that already got an error gets no second response.</summary>
    public void Release(ShardStep step)
    {
        runEffects(step);
        // Indexed, to avoid allocating an enumerator for each heartbeat.
        for (int index = 0; index < step.Replies.Count; index++) ((IWaitingReply)step.Replies[index]).Send();
    }

    /// <summary>Fails the requests that have timed out. Their records stay in the log and may still be committed.</summary>
    public void Expire(long nowMs)
    {
        while (DeadlineMs <= nowMs)
        {
            Entry entry = _entries.Dequeue();
            if (entry.Step.Effects.Count > 0) _overdue.Enqueue(entry);
            Fail(entry.Step, CoordinatorErrors.Of(ErrorCode.RequestTimedOut));
        }
    }

    /// <summary>Fails all waiting requests. No effect runs: the shard that loads the records next derives the effects from them.</summary>
    public void FailAll(ErrorCode error)
    {
        _overdue.Clear();
        while (_entries.TryDequeue(out Entry entry)) Fail(entry.Step, error);
    }

    /// <summary>Replaces every response of a step with an error.</summary>
    public static void Fail(ShardStep step, ErrorCode error)
    {
        foreach (Reply reply in step.Replies) ((IWaitingReply)reply).Fail(error);
    }

    private readonly record struct Entry(ShardStep Step, long EndOffset, long DeadlineMs);
}
