using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>The state in the loaded shards of one coordinator.</summary>
public sealed class CoordinatorBound(StatePool pool, string kind, string fix) : StateBound(pool, kind, fix, isByTopic: false)
{
    // Enough to tell the share of a prefix within a few percent.
    private const int SampleCount = 2_000;

    private long _usedBytes;
    private int _loadedCount;
    private int _replicaCount;

    /// <summary>Asks every shard for a sample of its holders, one for each so many bytes.</summary>
    internal event Func<long, Task<StateHolder[]>>? Sampling;

    public override long UsedBytes => Volatile.Read(ref _usedBytes);

    internal override bool IsReplicatedHere => _replicaCount > 0;

    // After a restart of the cluster, one broker may lead every shard of which it has a replica. Very few say little about the others.
    protected override double Weight => Math.Clamp((double)_replicaCount / Math.Max(1, _loadedCount), 1, 4);

    internal void SetReplicaCount(int count) => Pool.Move(this, () => _replicaCount = count);

    /// <param name="count">1 when a shard has been loaded, and -1 when it is unloaded.</param>
    internal void AddShard(int count, long bytes) => Pool.Move(this, () =>
    {
        _loadedCount += count;
        AddBytes(count * bytes);
    });

    internal void AddBytes(long bytes) => Interlocked.Add(ref _usedBytes, bytes);

    internal static StateHolder[] Sample(IEnumerable<StateHolder> holders, long stepBytes)
    {
        List<StateHolder> sample = [];
        long passed = stepBytes / 2;
        foreach (StateHolder holder in holders)
        {
            (long steps, passed) = Math.DivRem(passed + holder.Bytes, stepBytes);
            if (steps > 0) sample.Add(new(holder.Id, steps * stepBytes, Math.Max(1, stepBytes / holder.Bytes)));
        }

        return [.. sample];
    }

    protected override async Task<StateHolder[]> FindHoldersAsync()
    {
        // A shard whose disk has stalled must not hold up the doctor.
        Task<StateHolder[]> sample = Sampling?.Invoke(1 + (UsedBytes / SampleCount)) ?? Task.FromResult<StateHolder[]>([]);
        await sample.Observed().WaitAsync(TimeSpan.FromSeconds(2), Pool.Time).SuppressThrowing();
        return sample.IsCompletedSuccessfully ? sample.Result : [];
    }
}
