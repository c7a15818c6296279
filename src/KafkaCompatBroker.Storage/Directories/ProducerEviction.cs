using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>Forgets the producers that have been idle longest while those of all logs take over three quarters of their memory.</summary>
internal sealed class ProducerEviction(long bytesMax, ConcurrentDictionary<TopicPartition, PartitionLog> logs, TimeProvider time)
{
    // A round that finds nothing has visited every entry several times, so rounds get rarer with their number.
    private const int EntriesPerSecond = 50_000;

    private const long FirstIdleMs = 64 * IdleProducers.IdleMsMin;

    private readonly Lock _lock = new();
    private readonly long _startedTicks = time.GetTimestamp();
    private long _dueSeconds;

    public ProducerMemory Memory { get; } = new(bytesMax);

    private bool IsNeeded => Memory.Bytes > Memory.BytesMax / 4 * 3;

    public void Run(long wallClockMs)
    {
        lock (_lock)
        {
            Memory.NowSeconds = (int)time.GetElapsedTime(_startedTicks).TotalSeconds;
            Memory.WallClockMs = wallClockMs;
            if (Memory.NowSeconds < _dueSeconds || !IsNeeded) return;
            _dueSeconds = Memory.NowSeconds + 1 + (Memory.Count / EntriesPerSecond);
        }

        for (long idleMs = FirstIdleMs; idleMs >= IdleProducers.IdleMsMin && IsNeeded; idleMs /= 4)
        {
            foreach ((_, PartitionLog log) in logs) log.Producers.ForgetIdle(idleMs);
        }
    }
}
