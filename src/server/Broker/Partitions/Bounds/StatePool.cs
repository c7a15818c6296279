using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>
/// The memory for all state that clients create on this broker. A start loads that state again, so it must always fit. Thread-safe.
/// </summary>
public sealed class StatePool : IStatePool
{
    private readonly Lock _lock = new();
    private readonly StateMemoryConfig _config;
    private readonly LogStore _logs;
    private readonly MemoryPlan _plan;
    private readonly StateBound[] _kinds;
    private volatile StateLevels _levels = new(0, 0);
    private long _plannedBytes;
    private bool _isStopped;

    public StatePool(StateMemoryConfig config, LogStore logs, TimeProvider time, ILogger logger, MemoryPlan? plan = null)
    {
        (_config, _logs, _plan, Time, Logger) = (config, logs, plan ?? MemoryPlan.OfProcess, time, logger);
        Followers = new(time);
        Partitions = new(this, logs);
        Producers = new(this, logs);
        Groups = new(this, "groups", "Delete unused ones with kafka-consumer-groups.sh --delete, or lower offsets.retention.minutes.");
        TransactionalIds = new(this, "transactional ids", "Reuse them, or lower transactional.id.expiration.ms and restart the brokers.");
        _kinds = [Partitions, Producers, Groups, TransactionalIds];
        Configure(DynamicBrokerConfigs.None);
        logs.Producers.Pool = this;
    }

    public PartitionBound Partitions { get; }

    public ProducerBound Producers { get; }

    public CoordinatorBound Groups { get; }

    public CoordinatorBound TransactionalIds { get; }

    public IReadOnlyList<StateBound> Kinds => _kinds;

    public long Bytes => _levels.PoolBytes;

    public long CeilingBytes => _levels.CeilingBytes;

    public long NeededBytes => Partitions.NeededBytes + Producers.NeededBytes + Groups.NeededBytes + TransactionalIds.NeededBytes;

    public long OverflowBytes => MemoryPlan.StateOverflowBytes(CeilingBytes);

    public long UsedBytes => Partitions.CountedBytes + Producers.CountedBytes + Groups.CountedBytes + TransactionalIds.CountedBytes;

    public bool IsUnbounded => Bytes == StateMemoryConfig.UnboundedBytes;

    /// <summary>Whether everything is admitted. It takes no lock.</summary>
    internal bool HasRoom => !_levels.WasFull && UsedBytes < Bytes;

    /// <summary>What this broker asks the leaders that it follows to refuse.</summary>
    internal int RefusedBits => HasRoom ? 0 : _kinds.Where(static kind => kind.IsReplicatedHere).Sum(kind =>
        ((StateNeed[])[StateNeed.Newcomer, StateNeed.Growth]).Sum(need => kind.HasRoomFor(need) ? 0 : BitOf(kind, need)));

    internal FollowerRefusals Followers { get; }

    internal TimeProvider Time { get; }

    internal ILogger Logger { get; }

    /// <summary>Once four fifths are in use: the largest kind, and those that are as near their own limit.</summary>
    public IEnumerable<StateBound> FindReported() => _kinds.OrderByDescending(static kind => kind.CountedBytes)
        .Where((kind, rank) => UsedBytes >= Bytes / 5 * 4 && (rank == 0 || kind.UsedBytes * 5 >= kind.LimitBytes * 4));

    /// <summary>Tells the memory plan how much the buffers must leave. Call it periodically.</summary>
    public void ReportToPlan(bool isStopping = false)
    {
        lock (_lock)
        {
            long bytes = (_isStopped |= isStopping) ? 0 : _kinds.Sum(static kind => kind.UsedBytes);
            _plan.AddState(bytes - _plannedBytes);
            _plannedBytes = bytes;
        }
    }

    internal void Configure(DynamicBrokerConfigs dynamic)
    {
        long bytes = _config.BytesWith(dynamic);
        if (bytes != Bytes) _levels = new(bytes, _plan.StateCeilingBytes(bytes));
    }

    /// <summary>Producers have no bit, because a follower can drop them. Those that release 0.6.0 sends for them are ignored.</summary>
    internal int BitOf(StateBound kind, StateNeed need) =>
        kind == Producers ? 0 : FollowerRefusals.BitOf(Array.IndexOf(_kinds, kind), need);

    internal long LimitOf(StateBound kind, StateNeed need)
    {
        bool mayBeIdle = kind == Producers && _logs.Producers.HasLoadedEntries;
        long droppableBytes = kind == Producers ? 0 : _logs.Producers.DroppableBytes;
        lock (_lock)
        {
            long[] held = [.. _kinds.Select(static each => each.CountedBytes)];
            return _levels.UpdateLimitOf(need, Array.IndexOf(_kinds, kind), held, mayBeIdle, droppableBytes);
        }
    }

    /// <summary>Applies a change that no client has asked for, such as the load of a shard.</summary>
    internal void Move(StateBound kind, Action change)
    {
        long neededBytes = kind.NeededBytes;
        lock (_lock)
        {
            long before = kind.CountedBytes;
            change();
            _levels.Move(Array.IndexOf(_kinds, kind), kind.CountedBytes - before);
        }

        // The replay of the logs could not know how much the coordinators would load.
        if (kind.NeededBytes > neededBytes && NeededBytes > CeilingBytes) _logs.ForgetIdleProducers();
    }
}
