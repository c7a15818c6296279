using KafkaCompatBroker.Broker.Partitions.Elections;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>The broker services that a partition leader depends on.</summary>
/// <param name="IsAlive">Whether another broker is registered and not fenced.</param>
/// <param name="Propose">Sends a proposed ISR change to the controller. Called without the partition's lock; must not block.</param>
/// <param name="LagTimeMaxMs">replica.lag.time.max.ms.</param>
/// <param name="ReportFault">Reports a fault of the replica. Called without the partition's lock; must not block.</param>
public sealed record LeaderContext(
    Func<int, bool> IsAlive, Action<Partition, IsrProposal> Propose, long LagTimeMaxMs,
    Action<TopicIdPartition, ReplicaFaults> ReportFault)
{
    private const long UsualLagTimeMaxMs = 30_000;

    /// <summary>Its monotonic clock measures the lag of followers.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The context of a standalone broker.</summary>
    public static LeaderContext Standalone { get; } = new(static _ => true, static (_, _) => { }, UsualLagTimeMaxMs, static (_, _) => { });
}
