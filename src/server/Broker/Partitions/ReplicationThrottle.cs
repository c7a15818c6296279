using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// One replication quota (KIP-73). Bytes are counted after they are transferred; once the rate exceeds the limit, callers should transfer
/// nothing until it is below the limit again. Thread-safe.
/// </summary>
public sealed class ReplicationThrottle(ByteRate rate, TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _bytesPerSecondMax = long.MaxValue;

    /// <summary>The limit, in bytes per second.</summary>
    public long BytesPerSecondMax
    {
        get => Interlocked.Read(ref _bytesPerSecondMax);
        set => Interlocked.Exchange(ref _bytesPerSecondMax, value);
    }

    /// <summary>Whether the recent rate exceeds the limit.</summary>
    public bool IsExceeded
    {
        get
        {
            long limit = BytesPerSecondMax;
            if (limit == long.MaxValue) return false;
            lock (_lock) return rate.PerSecond(NowMs) > limit;
        }
    }

    private long NowMs => time.MonotonicMs();

    /// <summary>Records transferred bytes, whether or not they were delayed.</summary>
    public void Count(long bytes)
    {
        if (bytes <= 0) return;
        lock (_lock) rate.Add(bytes, NowMs);
    }
}
