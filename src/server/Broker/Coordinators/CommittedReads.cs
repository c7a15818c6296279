using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// Serves reads while the followers lag, from a separate shard that has replayed the log up to the high watermark. That shard is built on
/// demand and kept until the high watermark moves. Thread-safe.
/// </summary>
internal sealed class CommittedReads<TShard>(ShardContext<TShard> context, Partition partition, int index, int leaderEpoch)
    where TShard : class, ICoordinatorShard
{
    private readonly Lock _lock = new();
    private readonly WeakReference<TShard?> _collectable = new(null);
    private long _highWatermark = -1;
    private TShard? _shard;

    /// <summary>Runs a query on the thread pool, not on the caller's thread, because it may have to read the log.</summary>
    public Task<ShardResult<TResponse>> ReadAsync<TResponse>(Action<TShard, ShardStep, Reply<TResponse>> query, MetadataImage image)
        where TResponse : class
    {
        // Read before the wait, so that all queries that wait during one replay share the next.
        long committedEnd = partition.HighWatermark;
        return Workers.Run(() =>
        {
            lock (_lock)
            {
                WaitingReply<TResponse> reply = new();
                query(ReplayedTo(committedEnd, image), NewStep(), reply);
                return new ShardResult<TResponse>(default, reply.Response);
            }
        });
    }

    private TShard ReplayedTo(long committedEnd, MetadataImage image)
    {
        TShard? known = _shard;
        if ((known is not null || _collectable.TryGetTarget(out known)) && _highWatermark >= committedEnd) return known;

        long highWatermark = partition.HighWatermark;
        TShard shard = context.Create(index, leaderEpoch);
        new ShardLoader(partition.Log, context.Options.Log, shard, context.Options.LoadBufferBytes).Load(static () => false, highWatermark);
        shard.Loaded(NewStep(), image);

        // The copy is not counted, so beside much state it stays only until the garbage collector finds it.
        _shard = context.Options.Bound is { IsWatched: true } ? null : shard;
        _collectable.SetTarget(shard);
        _highWatermark = highWatermark;
        return shard;
    }

    private ShardStep NewStep() => new(context.Timers.NowMs, context.Time.GetUtcNow().ToUnixTimeMilliseconds());
}
