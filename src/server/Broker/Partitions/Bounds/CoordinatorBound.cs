using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>The state in the loaded shards of one coordinator, and the room for those that this broker may have to take over.</summary>
public sealed class CoordinatorBound(StatePool pool, string kind, string fix) : StateBound(pool, kind, fix, isByTopic: false)
{
    // Enough to tell the share of a prefix within a few percent.
    private const int SampleCount = 2_000;

    private readonly ShardSizes _shards = new();

    /// <summary>Asks every shard for a sample of its holders, one for each so many bytes.</summary>
    internal event Func<long, Task<StateHolder[]>>? Sampling;

    public override long UsedBytes => _shards.LoadedBytes;

    internal override long CountedBytes => _shards.CountedBytes;

    internal override long NeededBytes => _shards.NeededBytes;

    internal override bool IsReplicatedHere => _shards.HasReplicas;

    internal void Assign(int localId, IReadOnlyList<(int Leader, int[] Replicas)> shards) =>
        Pool.Move(this, () => _shards.Assign(localId, shards));

    /// <param name="count">1 when a shard has been loaded, and -1 when it is unloaded.</param>
    internal void AddShard(int shard, int count, long bytes) => Pool.Move(this, () => _shards.AddShard(shard, count, bytes));

    /// <summary>Counts a shard while it loads, and makes room for it. After a start, nobody has reported its size.</summary>
    internal void SetLoading(int shard, long bytes) => Pool.Move(this, () => _shards.SetLoading(shard, bytes));

    internal void AddBytes(int shard, long bytes) => _shards.AddBytes(shard, bytes);

    /// <summary>What this follower knows of a leader's shards, for its fetch.</summary>
    internal long DigestFor(int leader) => _shards.Digest(leader, _shards.LocalId);

    /// <summary>The sizes for a follower, or none if it knows them already.</summary>
    internal long[] ReportTo(int follower, long digest) =>
        digest == _shards.Digest(_shards.LocalId, follower) ? [] : _shards.Report(follower);

    /// <param name="isReporting">False for a leader that runs Apache Kafka.</param>
    internal void TakeReport(int leader, long[] sizes, bool isReporting)
    {
        if (isReporting ? sizes.Length > 0 : _shards.KnowsAny(leader)) Take(leader, sizes);
    }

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

    private void Take(int leader, long[] sizes)
    {
        _shards.Take(leader, sizes, ofGrowth: true);
        Pool.Move(this, () => _shards.Take(leader, sizes, ofGrowth: false));
    }
}
