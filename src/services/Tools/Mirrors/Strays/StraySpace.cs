using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Restores;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Tools.Mirrors.Strays;

/// <summary>Gathers what <see cref="DiskRoom"/> needs to know, anew for each decision.</summary>
/// <param name="mirrors">Knows the default replication factor.</param>
/// <param name="replicationFactor">Of --replication-factor.</param>
internal sealed class StraySpace(ClusterAccess cluster, MirrorTopics mirrors, short? replicationFactor)
{
    /// <summary>A sentence that says where the room for topics is lacking; null if it is not.</summary>
    public string? FindShortage(IReadOnlyList<StrayPlan> plans)
    {
        BrokerRoom[] brokers = cluster.Mirrors.ReadRoom([.. plans.Select(static plan => plan.Note).OfType<MirrorData>()]);
        TopicSize[] sizes = plans.ToArray(plan =>
            new TopicSize(plan.Partitions.ToArray(static log => log?.Bytes ?? 0), FactorOf(plan)) { Placement = PlacementOf(plan) });
        return DiskRoom.FindShortage(sizes, brokers)?.ToString();
    }

    /// <summary>Beside its stray logs, a topic takes the room that discarding them gives back. Null if the controller places it.</summary>
    public int[][]? PlacementOf(StrayPlan plan) => replicationFactor is null ? plan.Topic.FindPlacement(FactorOf(plan)) : null;

    private int FactorOf(StrayPlan plan) =>
        replicationFactor ?? (plan.Topic.ReplicationFactor is > 1 and var strays ? strays : mirrors.DefaultReplicationFactor());
}
