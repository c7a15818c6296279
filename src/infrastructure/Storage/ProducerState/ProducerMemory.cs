using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>The memory that producers share with the other state that clients create.</summary>
public interface IStatePool
{
    long Bytes { get; }

    /// <summary>By all kinds of state, with the room that is reserved for a takeover.</summary>
    long UsedBytes { get; }

    /// <summary>The same without guesses about state of unknown size.</summary>
    long NeededBytes { get; }

    /// <summary>The most that a broker admits, unless it can drop producers to make room.</summary>
    long CeilingBytes { get; }

    /// <summary>More than the node can run or start with.</summary>
    long OverflowBytes { get; }
}

/// <summary>Counts the producer entries of all logs of a node. An entry is one producer on one partition. Thread-safe.</summary>
public sealed class ProducerMemory
{
    /// <summary>An entry with its places in the tables.</summary>
    public const int EntryBytes = 280;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, int> _entriesByProducer = [];
    private long _count;
    private long _guardCount;
    private long _forgottenCount;

    /// <summary>Null on a node that is only a controller.</summary>
    public IStatePool? Pool { get; set; }

    public long Count => Volatile.Read(ref _count);

    public long Bytes => Count * EntryBytes;

    /// <summary>What producers give up as a last resort. Dropping more would not help, because the rest is little of the memory.</summary>
    public long DroppableBytes => Pool is null ? 0 : Math.Max(0, Bytes - (Pool.OverflowBytes / 10));

    /// <summary>Entries that were removed before producer.id.expiration.ms had passed.</summary>
    public long ForgottenCount => Volatile.Read(ref _forgottenCount);

    /// <summary>Monotonic time. Periodic work sets it, so that an append reads no clock.</summary>
    internal int NowSeconds { get; set; }

    internal long WallClockMs { get; set; }

    /// <summary>Whether any log has an entry of the producer.</summary>
    public bool Knows(long producerId)
    {
        lock (_lock) return _entriesByProducer.ContainsKey(producerId);
    }

    /// <summary>Whether producers that the start has loaded still count as active, although most of them may be long gone.</summary>
    public bool HasLoadedEntries => LoadedCount > 0 && NowSeconds * 1000L <= IdleProducers.IdleMsMin;

    /// <summary>Whether any log may have <see cref="DroppedProducers"/> that must wait.</summary>
    public bool HasDropped => NowSeconds <= DroppedUntilSeconds;

    internal int DroppedUntilSeconds { get; set; } = -1;

    internal long LoadedCount { get; set; }

    /// <summary>Whether idle producers must make room. This begins early, so that a burst of new state finds that room.</summary>
    internal bool IsShort => Count > 0 && Pool?.UsedBytes > Pool?.Bytes / 4 * 3;

    internal bool IsAboveCeiling => Pool?.NeededBytes > Pool?.CeilingBytes;

    /// <summary>
    /// Whether even recent producers must go. After the first drop more state is likely to come, such as the further shards of a takeover,
    /// and it needs room while it loads.
    /// </summary>
    internal bool IsOverflowing => DroppableBytes > 0 && Pool?.NeededBytes > Pool?.OverflowBytes / 100 * (HasDropped ? 80 : 100);

    /// <summary>Whether far more verifications have begun without an append than real transactions cause.</summary>
    internal bool HasManyGuards => Volatile.Read(ref _guardCount) * EntryBytes > Pool?.Bytes / 16;

    internal void AddGuards(int count) => Interlocked.Add(ref _guardCount, count);

    internal void Add(long producerId)
    {
        lock (_lock)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_entriesByProducer, producerId, out _)++;
            _count++;
        }
    }

    internal void Remove(long producerId, bool isEarly = false)
    {
        lock (_lock)
        {
            if (--_entriesByProducer[producerId] == 0) _entriesByProducer.Remove(producerId);
            if (isEarly) _forgottenCount++;
            _count--;
        }
    }
}
