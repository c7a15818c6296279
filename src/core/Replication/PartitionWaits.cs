using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// A delayed produce (acks=-1) that waits for the high watermark to reach its end offset. One partition's waiting list owns it. The broker
/// derives from it and responds when <see cref="LocalReplica.TakeReady"/> returns it.
/// </summary>
public abstract class ProduceWait : ChainLink<ProduceWait>
{
    /// <summary>The leader epoch in which the records were appended.</summary>
    public int LeaderEpoch { get; set; }

    /// <summary>The high watermark that satisfies the produce: the last appended offset plus one.</summary>
    public long RequiredOffset { get; set; }

    /// <summary>The outcome, valid once the wait has been taken for completion.</summary>
    public ErrorCode Result { get; internal set; }

    /// <summary>The next wait in the list of those that are ready for completion.</summary>
    public ProduceWait? NextReady { get; internal set; }

    /// <summary>The outcome is known. Called without the partition's lock; must not block.</summary>
    public virtual void Committed()
    {
    }
}

/// <summary>
/// A delayed fetch of one partition that waits for more bytes. A fetch of several partitions parks one in each. A wake-up is only a hint to
/// read again, because the byte counts are upper bounds.
/// </summary>
public abstract class FetchWait : ChainLink<FetchWait>
{
    internal long SeenBytes;

    /// <summary>Up to where this reader may see the partition.</summary>
    public ReadLimit Limit { get; init; }

    /// <summary>For a follower, the high watermark last sent to it. A higher one justifies a response without records.</summary>
    public long KnownHighWatermark { get; set; } = long.MaxValue;

    /// <summary>The next wait in the list of those that are ready for completion.</summary>
    public FetchWait? NextReady { get; internal set; }

    /// <summary>There may be more to read. Called without the partition's lock; must not block.</summary>
    public virtual void Wake()
    {
    }
}

/// <summary>
/// Delayed operations that are ready, as two lists linked by <c>NextReady</c>. Complete them after releasing the partition's lock.
/// </summary>
/// <param name="Produces">First produce of the chain.</param>
/// <param name="Fetches">First fetch of the chain.</param>
public readonly record struct ReadyWaits(ProduceWait? Produces, FetchWait? Fetches)
{
    /// <summary>True when nothing is to be completed.</summary>
    public bool IsEmpty => Produces is null && Fetches is null;

    /// <summary>Completes the produces and wakes the fetches.</summary>
    public void Complete()
    {
        // Read the next link first: a completed wait may be parked again before the loop continues.
        for (ProduceWait? wait = Produces, next; wait is not null; wait = next)
        {
            next = wait.NextReady;
            wait.Committed();
        }

        for (FetchWait? wait = Fetches, next; wait is not null; wait = next)
        {
            next = wait.NextReady;
            wait.Wake();
        }
    }
}
