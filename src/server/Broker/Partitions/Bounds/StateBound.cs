using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>One kind of state in the pool. Thread-safe.</summary>
/// <param name="kind">In the plural, for messages and as the label of metrics.</param>
/// <param name="fix">How to get less of this state.</param>
/// <param name="isByTopic">Whether topics hold this state, instead of ids that clients choose.</param>
public abstract partial class StateBound(StatePool pool, string kind, string fix, bool isByTopic) : IStateBound
{
    private readonly RepeatedFailures _warnings = new(pool.Time);
    private readonly StateOrigins _origins = new(isByTopic);
    private long _refusedCount;

    public string Kind => kind;

    /// <summary>An estimate.</summary>
    public abstract long UsedBytes { get; }

    /// <summary>From so many <see cref="UsedBytes"/> on, newcomers are refused.</summary>
    public long LimitBytes =>
        Math.Max(1, (long)(pool.LimitOf(this, StateNeed.Newcomer) / (UsedBytes is > 0 and var used ? (double)CountedBytes / used : 1)));

    public long RefusedCount => Volatile.Read(ref _refusedCount);

    public bool IsWatched => pool.UsedBytes >= pool.Bytes / 4 || pool.Followers.FindRefusing(bits: ~0) is not null;

    /// <summary>With the room for state that this broker may have to take over.</summary>
    internal virtual long CountedBytes => UsedBytes;

    /// <summary>The same without guesses about state of unknown size, because producers are dropped for it.</summary>
    internal virtual long NeededBytes => UsedBytes;

    /// <summary>Whether what other brokers admit can end up on this one.</summary>
    internal virtual bool IsReplicatedHere => true;

    protected StatePool Pool => pool;

    public bool Admits(StateNeed need) => HasRoomFor(need) && pool.Followers.FindRefusing(pool.BitOf(this, need)) is null;

    public string? Admit(StateNeed need, string id, string clientId, string clientHost)
    {
        if (Admits(need))
        {
            if (need != StateNeed.Survival) _origins.NoteCreation(id, clientId, clientHost);
            return null;
        }

        Interlocked.Increment(ref _refusedCount);
        if (_warnings.ShouldLog(kind, "refused")) WarnAsync().LogFailure("warning of a full state.memory.bytes");
        return $"The broker's memory for {kind} is used up. {fix} {PartitionCapacity.MoreMemory}";
    }

    /// <summary>For operators: it names ids and a client, which other clients must not learn.</summary>
    public async Task<string> DescribeAsync()
    {
        await Workers.Switch();

        // A few groups of its own say nothing about those that a broker has reserved room for.
        string origin = UsedBytes < CountedBytes / 10
            ? "; nearly all are coordinated by other brokers, whose findings name them"
            : _origins.Describe(await FindHoldersAsync().WithoutHostPool());
        string refusal = !HasRoomFor(StateNeed.Newcomer) ? ", and new ones are refused"
            : pool.Followers.FindRefusing(pool.BitOf(this, StateNeed.Newcomer)) is { } follower
                ? $", and new ones are refused because broker {follower} has no memory for them" : "";
        return $"{kind} take {CountedBytes * 100 / pool.Bytes} % of state.memory.bytes={pool.Bytes}{refusal}{origin}. {fix}";
    }

    internal bool HasRoomFor(StateNeed need) => pool.HasRoom || CountedBytes < pool.LimitOf(this, need);

    /// <summary>All holders, or a sample of them by size.</summary>
    protected abstract Task<StateHolder[]> FindHoldersAsync();

    [LoggerMessage(295, LogLevel.Warning, "New state is refused, because {Usage} {Remedy}")]
    private static partial void Refusing(ILogger logger, string usage, string remedy);

    private async Task WarnAsync() => Refusing(pool.Logger, await DescribeAsync().WithoutHostPool(), PartitionCapacity.MoreMemory);
}
