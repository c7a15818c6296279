using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Threading;


namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>Counts the waiting fetches and provides their timers and disk read threads.</summary>
/// <param name="timers">Runs their deadlines.</param>
/// <param name="disk">Reads what is not in the page cache.</param>
/// <param name="processors">How many threads can run at once.</param>
public sealed class WaitingFetches(TimerQueue timers, IDiskReads disk, int processors = 1)
{
    // A hand-off costs about as much as the response to a fetch, so it pays only for many fetches and with processors to spare.
    private const int InlineWakesMax = 8;
    private const int ProcessorsForHandOffMin = 3;

    private int _count;

    public int Count => Volatile.Read(ref _count);

    internal TimerQueue Timers => timers;

    internal IDiskReads Disk => disk;

    internal void Add(FetchOperation fetch, long waitMsMax)
    {
        Interlocked.Increment(ref _count);
        if (waitMsMax > 0) timers.AddOfRequest(fetch, waitMsMax);
    }

    /// <summary>Brings the deadline of a waiting fetch forward, unless it is earlier anyway.</summary>
    internal void Reschedule(FetchOperation fetch, long waitMsMax)
    {
        if (fetch.DueMs > timers.NowMs + waitMsMax && timers.Cancel(fetch)) timers.Add(fetch, waitMsMax);
    }

    /// <summary>Continues a fetch after a change of its partition: the first few on this thread, the others on the thread pool.</summary>
    internal void Wake(Wakeup wakeup, int wokenBefore)
    {
        if (wokenBefore < InlineWakesMax || processors < ProcessorsForHandOffMin) wakeup.Signal();
        else Workers.Queue(wakeup);
    }

    internal void Remove(FetchOperation fetch)
    {
        timers.Cancel(fetch);
        Interlocked.Decrement(ref _count);
    }
}
