using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordination.Controller;

/// <summary>What became of a broker whose listeners refuse connections.</summary>
public enum EarlyFencingOutcome
{
    /// <summary>Nothing has changed.</summary>
    None,

    /// <summary>It is fenced.</summary>
    Fenced,

    /// <summary>It keeps its session and the partitions whose last in-sync replica it is; it has left all others.</summary>
    PartitionsMoved,
}

/// <summary>
/// Decides about a broker whose listeners refuse connections, before its session has ended. A firewall can make a healthy broker look like
/// that, so this never costs more than a change of leaders: no partition loses its last in-sync replica, and no majority of brokers goes.
/// </summary>
internal static class EarlyFencing
{
    /// <param name="context">What there is.</param>
    /// <param name="broker">The broker, not fenced.</param>
    /// <param name="removed">Brokers that were removed this way and whose sessions still run: nothing confirms yet that they ended.</param>
    public static Decision<EarlyFencingOutcome> Decide(ControllerContext context, BrokerImage broker, IReadOnlySet<int> removed)
    {
        int removedAfter = removed.Count(id => id != broker.Id) + 1;
        int brokers = context.Image.Brokers.Values.Count(other => !other.IsFenced || removed.Contains(other.Id));
        if (2 * removedAfter > brokers) return Decision<EarlyFencingOutcome>.Answer(EarlyFencingOutcome.None);

        if (!context.Image.TopicsById.Values.Any(topic => topic.Partitions.Any(IsLast)))
            return new([.. BrokerCommands.Fence(context, broker)], EarlyFencingOutcome.Fenced) { IsAtomic = false };

        List<IMessage> records = [];
        foreach (TopicImage topic in context.Image.TopicsByName.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                if (!IsLast(topic.Partitions[index]) && LeadershipChanges.Leave(context, topic, index, broker.Id) is { } record)
                    records.Add(record);
            }
        }

        return new(records, records.Count > 0 ? EarlyFencingOutcome.PartitionsMoved : EarlyFencingOutcome.None) { IsAtomic = false };

        bool IsLast(PartitionImage partition) =>
            partition.Isr.Contains(broker.Id) && !partition.Isr.Any(id => id != broker.Id && CanLead(context.Image, partition, id));
    }

    private static bool CanLead(MetadataImage image, PartitionImage partition, int broker)
    {
        int at = Array.IndexOf(partition.Replicas, broker);
        return image.IsActive(broker) && (at >= partition.Directories.Length || image.HasDirectory(broker, partition.Directories[at]));
    }
}
