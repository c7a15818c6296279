using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>
/// The bound on the loaded shards of one coordinator. They get only their part of its share. The rest is reserved for the other shards
/// of which this broker has a replica, so that it can take them all over.
/// </summary>
public sealed class CoordinatorBound(string kind, string cure, long shareBytes, TimeProvider time, ILogger logger)
    : StateBound(kind, cure, shareBytes, time, logger)
{
    private long _usedBytes;
    private long _bytesAtLoad;
    private int _loadedCount;

    public override long UsedBytes => Volatile.Read(ref _usedBytes);

    // At least a quarter, because very few shards say little about the size of the others.
    public override long LimitBytes =>
        Math.Clamp(ShareBytes / Math.Max(1, ReplicaCount) * Volatile.Read(ref _loadedCount), ShareBytes / 4, ShareBytes);

    // The clients of state that was above the bound when it was loaded get headroom too.
    public override bool IsExhausted => base.IsExhausted && UsedBytes >= Volatile.Read(ref _bytesAtLoad) + (ShareBytes / 4);

    internal int ReplicaCount { get; set; }

    internal LoadedShard AddShard(long bytesAtLoad = 0)
    {
        Interlocked.Increment(ref _loadedCount);
        Interlocked.Add(ref _bytesAtLoad, bytesAtLoad);
        return new(this, bytesAtLoad);
    }

    /// <summary>What one shard adds to the total. Used inside its mailbox only.</summary>
    internal sealed class LoadedShard(CoordinatorBound bound, long bytesAtLoad)
    {
        private long _bytes;
        private bool _isUnloaded;

        public void Resize(long bytes)
        {
            if (bytes == _bytes || _isUnloaded) return;
            Interlocked.Add(ref bound._usedBytes, bytes - _bytes);
            _bytes = bytes;
        }

        public void Unload()
        {
            if (_isUnloaded) return;
            Resize(0);
            Interlocked.Add(ref bound._bytesAtLoad, -bytesAtLoad);
            Interlocked.Decrement(ref bound._loadedCount);
            _isUnloaded = true;
        }
    }
}
