using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>Counts the waiting fetches and provides their timers and disk read threads.</summary>
/// <param name="timers">Runs their deadlines.</param>
/// <param name="disk">Reads what is not in the page cache.</param>
public sealed class WaitingFetches(TimerQueue timers, IDiskReads disk)
{
    private int _count;

    public int Count => Volatile.Read(ref _count);

    internal TimerQueue Timers => timers;

    internal IDiskReads Disk => disk;

    internal LoadedRecords Loaded { get; init; } = new(timers, MemoryPlan.OfProcess.LoadedRecordBytes);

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

    internal void Remove(FetchOperation fetch)
    {
        timers.Cancel(fetch);
        Interlocked.Decrement(ref _count);
    }
}
