using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>What a change of min.insync.replicas does to the eligible leader replicas (ELR, KIP-966).</summary>
internal static class EligibleLeaders
{
    /// <summary>
    /// The ELR was counted against the old minimum, and under a lower one a leader commits records that its members lack. So it is
    /// cleared, as in Kafka. A partition without a leader commits nothing, so its candidates still have every committed record. It gets
    /// them back, because nothing else says who may lead it. They are counted against the new minimum when one of them is elected.
    /// </summary>
    /// <param name="topic">Null if the default of all topics has changed.</param>
    public static IEnumerable<IMessage> AfterChangedMinimum(MetadataImage image, TopicImage? topic)
    {
        if (!image.HasEligibleLeaderReplicas) yield break;
        yield return new ClearElrRecord { TopicName = topic?.Name ?? "" };

        TopicImage[] topics = topic is null ? [.. image.TopicsByName.Values] : [topic];
        foreach (TopicImage each in topics.OrderBy(static each => each.Name, StringComparer.Ordinal))
        {
            foreach ((int index, PartitionImage partition) in each.Partitions.Index())
            {
                if (partition.Leader != PartitionImage.NoLeader || partition is { EligibleLeaderReplicas: [], LastKnownElr: [] }) continue;
                yield return new PartitionChangeRecord
                {
                    TopicId = each.Id,
                    PartitionId = index,
                    EligibleLeaderReplicas = partition.EligibleLeaderReplicas,
                    LastKnownElr = partition.LastKnownElr,
                };
            }
        }
    }
}
