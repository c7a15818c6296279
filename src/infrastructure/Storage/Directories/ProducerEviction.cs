using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>Forgets the producers that have been idle longest while the memory for client state is short.</summary>
internal sealed class ProducerEviction(ConcurrentDictionary<TopicPartition, PartitionLog> logs, TimeProvider time)
{
    // A round that finds nothing has visited every entry several times, so rounds get rarer with their number.
    private const int EntriesPerSecond = 50_000;

    private const long FirstIdleMs = 64 * IdleProducers.IdleMsMin;
    private const int FirstSparedMax = 1024;

    private readonly Lock _lock = new();
    private readonly long _startedTicks = time.GetTimestamp();
    private long _dueSeconds;
    private long _dueCount;

    public ProducerMemory Memory { get; } = new();

    public void Run(long wallClockMs)
    {
        lock (_lock)
        {
            Memory.NowSeconds = (int)time.GetElapsedTime(_startedTicks).TotalSeconds;
            Memory.WallClockMs = wallClockMs;
            if (!Memory.IsShort || (Memory.NowSeconds < _dueSeconds && Memory.Count <= _dueCount && !Memory.IsOverflowing)) return;
            _dueSeconds = Memory.NowSeconds + 1 + ((Memory.Count + logs.Count) / EntriesPerSecond);
        }

        Forget();

        // A catch-up can fill the pool long before the next round is due.
        lock (_lock) _dueCount = Memory.Count + (Memory.Count / 8);
    }

    public void Forget()
    {
        ExpireReplayed();
        for (long idleMs = FirstIdleMs; idleMs >= IdleProducers.IdleMsMin && Memory.IsShort; idleMs /= 4)
        {
            Action<ProducerStates> forget = states => states.ForgetIdle(idleMs);
            foreach ((_, PartitionLog log) in logs) log.Producers.Forget(forget);
        }

        for (long before = long.MaxValue; Memory.IsOverflowing && Memory.Count < before;)
        {
            before = Memory.Count;
            HalveLargest();
        }
    }

    // An active producer may write old timestamps. It is among the last of its log, so those go last, and stay if they take little room.
    private void ExpireReplayed()
    {
        long spared = Memory.Count;
        for (int most = FirstSparedMax; Memory.IsShort && spared * ProducerMemory.EntryBytes > Memory.Pool?.Bytes / 50; most /= 4)
        {
            spared = 0;
            foreach ((_, PartitionLog log) in logs)
            {
                log.Producers.Forget(states => spared += states.ExpireReplayed(Memory.WallClockMs - log.Config.ProducerExpirationMs, most));
            }
        }
    }

    private void HalveLargest()
    {
        // Measured by the first log that can shrink. One with only open transactions must not shield the others.
        int mostCount = 0;
        foreach (var log in logs.Select(static each => (each.Value.Producers, each.Value.Producers.Count))
            .OrderByDescending(static log => log.Count))
        {
            if (!Memory.IsOverflowing || 2 * log.Count <= mostCount) return;
            log.Producers.Forget(static states => states.DropOlderHalf());
            if (log.Producers.Count < log.Count) mostCount = Math.Max(mostCount, log.Count);
        }
    }
}
