namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>
/// The true time and the events that are due. Only these events complete tasks, and continuations run inline, so one thread does everything
/// in one order.
/// </summary>
internal sealed class Timeline
{
    private const int EventsMax = 300_000;

    private readonly PriorityQueue<Due, long> _due = new();
    private readonly int _threadId = Environment.CurrentManagedThreadId;
    private uint _added;

    public long NowMs { get; private set; }

    public int Events { get; private set; }

    public TraceHash Trace { get; } = new();

    /// <summary>The first thing that went wrong.</summary>
    public Exception? Failure { get; set; }

    public void Add(Actor actor, long delayMs, Action work, Task? unless = null)
    {
        if (Environment.CurrentManagedThreadId != _threadId) Failure ??= new InvariantViolation("OneThread", Environment.StackTrace);
        else _due.Enqueue(new(actor, work, unless), ((NowMs + Math.Max(0, delayMs)) << 32) | _added++);
    }

    public void RunWhile(Func<bool> goesOn)
    {
        while (goesOn() && Failure is null && _due.TryDequeue(out Due? next, out long place))
        {
            NowMs = place >> 32;
            if (!next.Actor.IsAlive || next.Unless is { IsCompleted: true }) continue;
            if (next.Actor.PausedUntilMs > NowMs) Add(next.Actor, next.Actor.PausedUntilMs - NowMs, next.Work);
            else Run(next.Actor, next.Work);
        }
    }

    private void Run(Actor actor, Action work)
    {
        Trace.Add(NowMs, actor.Id, _added);
        try
        {
            if (++Events > EventsMax) throw new InvariantViolation("Restless", $"{Events} events in {NowMs} ms");
            work();
            actor.Settle();
        }
        catch (Exception failure)
        {
            actor.Fail(failure);
        }
    }

    /// <summary>Work of an actor. A timeout is cancelled once the task that it guards has completed.</summary>
    private sealed record Due(Actor Actor, Action Work, Task? Unless);
}
