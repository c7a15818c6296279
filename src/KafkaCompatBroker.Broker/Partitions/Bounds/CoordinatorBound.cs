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
    private int _loadedCount;

    public override long UsedBytes => Volatile.Read(ref _usedBytes);

    // At least a quarter, because very few shards say little about the size of the others.
    public override long LimitBytes =>
        Math.Clamp(ShareBytes / Math.Max(1, ReplicaCount) * Volatile.Read(ref _loadedCount), ShareBytes / 4, ShareBytes);

    internal int ReplicaCount { get; set; }

    internal LoadedShard AddShard()
    {
        Interlocked.Increment(ref _loadedCount);
        return new(this);
    }

    /// <summary>What one shard adds to the total. Used inside its mailbox only.</summary>
    internal sealed class LoadedShard(CoordinatorBound bound)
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
            Resize(0);
            if (!_isUnloaded) Interlocked.Decrement(ref bound._loadedCount);
            _isUnloaded = true;
        }
    }
}
