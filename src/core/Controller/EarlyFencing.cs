using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>What the controller did with a broker whose listeners refuse connections.</summary>
public enum EarlyFencingOutcome
{
    /// <summary>Nothing has changed.</summary>
    None,

    /// <summary>The broker is fenced.</summary>
    Fenced,

    /// <summary>
    /// The broker keeps its session and the partitions for which it is the last in-sync replica. It has left every other ISR.
    /// </summary>
    PartitionsMoved,
}

/// <summary>
/// Handles a broker whose listeners refuse connections, before its session expires. A firewall can make a healthy broker look the same, so
/// this never costs more than a leader change: no partition loses its last in-sync replica, and a majority of the brokers is never removed.
/// </summary>
internal static class EarlyFencing
{
    /// <param name="context">The controller's current state.</param>
    /// <param name="broker">The broker, not fenced.</param>
    /// <param name="removed">
    /// Brokers that were removed this way and whose sessions have not expired: nothing confirms yet that they are down.
    /// </param>
    public static Decision<EarlyFencingOutcome> Decide(ControllerContext context, BrokerImage broker, IReadOnlySet<int> removed)
    {
        int removedAfter = removed.Count(id => id != broker.Id) + 1;
        int brokers = context.Image.Brokers.Values.Count(other => !other.IsFenced || removed.Contains(other.Id));
        if (2 * removedAfter > brokers) return Decision<EarlyFencingOutcome>.WithoutRecords(EarlyFencingOutcome.None);

        if (!context.Image.TopicsById.Values.Any(topic => topic.Partitions.Any(IsLast)))
        {
            return new([.. BrokerCommands.Fence(context, broker)], EarlyFencingOutcome.Fenced) { IsAtomic = false };
        }

        List<IMessage> records = [];
        foreach (TopicImage topic in context.Image.TopicsByName.Values.OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                if (!IsLast(topic.Partitions[index]) && LeadershipChanges.Leave(context, topic, index, broker.Id) is { } record)
                {
                    records.Add(record);
                }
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
