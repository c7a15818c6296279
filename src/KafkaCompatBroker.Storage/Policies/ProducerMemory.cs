using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Storage.Policies;

/// <summary>Counts the producer entries of all logs of a node. An entry is one producer on one partition. Thread-safe.</summary>
public sealed class ProducerMemory(long bytesMax)
{
    /// <summary>An entry with its places in the tables.</summary>
    public const int EntryBytes = 280;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, int> _entriesByProducer = [];
    private long _count;
    private long _guardCount;
    private long _forgottenCount;

    public long BytesMax => bytesMax;

    public long Count => Volatile.Read(ref _count);

    public long Bytes => Count * EntryBytes;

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

    /// <summary>
    /// How far new producers may exceed the bound. Those that a start has loaded count as active at first, although most may be long gone.
    /// </summary>
    public long HeadroomAfterStartBytes =>
        NowSeconds * 1000L > 2 * IdleProducers.IdleMsMin ? 0 : Math.Clamp(LoadedBytes - (bytesMax / 4 * 3), 0, bytesMax / 4 * 3);

    internal long LoadedBytes { get; set; }

    /// <summary>Whether there are so many entries that no new producer is admitted, even just after a start.</summary>
    internal bool IsAboveHeadroom => Bytes - bytesMax > bytesMax / 4 * 3;

    /// <summary>Whether far more verifications have begun without an append than real transactions cause.</summary>
    internal bool HasManyGuards => Volatile.Read(ref _guardCount) * EntryBytes > bytesMax / 4;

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
