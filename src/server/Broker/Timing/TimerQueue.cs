using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Timing;

/// <summary>
/// Runs the deadlines of a broker, so that requests, members and connections need no timer objects. The deadlines of requests are spread
/// over one <see cref="TimerShard"/> for every two processors, so that network threads do not all share one lock. All others are in the
/// first shard, and run in their order on one thread.
/// </summary>
public sealed class TimerQueue : IDisposable
{
    private readonly TimerShard[] _shards;

    public TimerQueue(TimeProvider time)
        : this(time, Math.Max(1, MemoryPlan.OfProcess.Processors / 2))
    {
    }

    internal TimerQueue(TimeProvider time, int shardCount)
    {
        Time = time;
        _shards = Enumerable.Range(0, shardCount).ToArray(_ => new TimerShard(time, wakeIn: null));
    }

    /// <summary>
    /// Creates a queue without a thread: <paramref name="wakeIn"/> receives the milliseconds after which to call <see cref="RunDue"/>.
    /// </summary>
    internal TimerQueue(TimeProvider time, Action<long> wakeIn)
    {
        Time = time;
        _shards = [new(time, wakeIn)];
    }

    /// <summary>The clock that the deadlines are measured by.</summary>
    public TimeProvider Time { get; }

    /// <summary>Monotonic time in milliseconds; deadlines are given in it.</summary>
    public long NowMs => _shards[0].NowMs;

    /// <summary>Number of pending deadlines.</summary>
    public int Count => _shards.Sum(static shard => shard.Count);

    /// <inheritdoc cref="TimerShard.CountOf"/>
    internal int CountOf<TEntry>() => _shards.Sum(static shard => shard.CountOf<TEntry>());

    /// <summary>Queues a deadline <paramref name="delayMs"/> milliseconds from now.</summary>
    public void Add(TimerEntry entry, long delayMs) => _shards[entry.Shard].Add(entry, delayMs);

    /// <summary>Queues the first deadline of a request in the calling thread's shard, where its later deadlines stay.</summary>
    public void AddOfRequest(TimerEntry entry, long delayMs)
    {
        entry.Shard = Environment.CurrentManagedThreadId % _shards.Length;
        Add(entry, delayMs);
    }

    /// <summary>Removes a deadline. Returns false if it was not queued: it has run, is running, or was never added.</summary>
    public bool Cancel(TimerEntry entry) => _shards[entry.Shard].Cancel(entry);

    /// <summary>Stops the threads; pending deadlines never run.</summary>
    public void Dispose() => Array.ForEach(_shards, static shard => shard.Dispose());

    /// <inheritdoc cref="TimerShard.RunDue"/>
    internal int RunDue() => _shards[0].RunDue();
}
