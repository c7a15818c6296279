
using KafkaCompatBroker.Broker.Timing;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>Counts the waiting fetches and provides their timers and disk read threads.</summary>
public sealed class WaitingFetches(TimerQueue timers, IDiskReads disk)
{
    private int _count;

    public int Count => Volatile.Read(ref _count);

    internal TimerQueue Timers => timers;

    internal IDiskReads Disk => disk;

    internal void Add(FetchOperation fetch, long waitMsMax)
    {
        Interlocked.Increment(ref _count);
        if (waitMsMax > 0) timers.Add(fetch, waitMsMax);
    }

    /// <summary>Replaces the deadline of a waiting fetch, unless it has passed.</summary>
    internal void Reschedule(FetchOperation fetch, long waitMsMax)
    {
        if (timers.Cancel(fetch)) timers.Add(fetch, waitMsMax);
    }

    internal void Remove(FetchOperation fetch)
    {
        timers.Cancel(fetch);
        Interlocked.Decrement(ref _count);
    }
}
