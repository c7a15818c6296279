using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordination.Coordinators;
using KafkaCompatBroker.Coordination.Image;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// Answers questions while the replicas are behind: from a shard of its own that has the log up to the high watermark. It is made when
/// somebody asks, and kept until that moves. Any thread.
/// </summary>
internal sealed class CommittedReads<TShard>(ShardSite<TShard> site, Partition partition, int index, int leaderEpoch)
    where TShard : class, ICoordinatorShard
{
    private readonly Lock _lock = new();
    private long _highWatermark = -1;
    private TShard? _shard;

    /// <summary>Asks, off the threads that everybody waits for: the log may have to be read.</summary>
    public Task<ShardAnswer<TResponse>> AskAsync<TResponse>(Action<TShard, ShardStep, Reply<TResponse>> question, MetadataImage image)
        where TResponse : class => Task.Run(() =>
    {
        lock (_lock)
        {
            WaitingReply<TResponse> reply = new();
            question(UpToDate(image), NewStep(), reply);
            return new ShardAnswer<TResponse>(default, reply.Response);
        }
    });

    private TShard UpToDate(MetadataImage image)
    {
        long highWatermark = partition.HighWatermark;
        if (_shard is not null && _highWatermark == highWatermark)
            return _shard;

        TShard shard = site.Create(index, leaderEpoch);
        new ShardLoader(partition.Log, site.Options.Log, shard, site.Options.LoadBufferBytes).Load(static () => false, highWatermark);
        shard.Loaded(NewStep(), image);
        (_shard, _highWatermark) = (shard, highWatermark);
        return shard;
    }

    private ShardStep NewStep() => new(site.Timers.NowMs, site.Time.GetUtcNow().ToUnixTimeMilliseconds());
}
