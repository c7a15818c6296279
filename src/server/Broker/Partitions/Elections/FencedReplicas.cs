using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Directories;

namespace KafkaCompatBroker.Broker.Partitions.Elections;

/// <summary>
/// Keeps <see cref="AbsentReplicas"/> in line with the metadata. A log in the ISR has every acknowledged record, so where it ends when
/// another replica's broker is seen fenced is the most that this other replica can bring back.
/// </summary>
internal sealed class FencedReplicas(int brokerId, LogStore logs)
{
    /// <summary>Call it after each change of brokers or topics, when the replicas are open.</summary>
    public void Update(MetadataImage image, MetadataChanges changes)
    {
        bool haveBrokersChanged = changes.ChangedBrokers.Count > 0;
        IEnumerable<Uuid> topics = image.Brokers.Values.All(static broker => !broker.IsFenced) ? []
            : haveBrokersChanged ? image.TopicsById.Keys : changes.ChangedTopics;
        logs.Absent.Change(
            topics.Select(image.Topic).OfType<TopicImage>().SelectMany(topic => FindIn(image, topic)).Concat(FindAfterRollback(image)),
            logs.Absent.Ends.Select(static each => each.Key).Where(absent => !IsCurrent(image, absent)));
    }

    /// <summary>The brokers that are down and have no acknowledged record of a partition beyond an offset.</summary>
    public static int[] Behind(LogStore logs, MetadataImage image, TopicIdPartition id, PartitionImage placement, long endOffset) =>
        Array.FindAll(placement.Replicas, other => image.Brokers.GetValueOrDefault(other) is { IsFenced: true } broker
            && logs.Absent.Ends.TryGetValue(new(id, other, broker.Epoch), out long most) && most <= endOffset);

    // Metadata that was rolled back may know only an earlier incarnation of the broker that went down.
    private IEnumerable<(AbsentReplica, long)> FindAfterRollback(MetadataImage image)
    {
        foreach ((AbsentReplica absent, long end) in logs.Absent.Ends)
        {
            if (PlacementOf(image, absent) is { IsLastLeaderUnknown: true }
                && image.Brokers.GetValueOrDefault(absent.BrokerId) is { } broker && broker.Epoch < absent.BrokerEpoch)
            {
                yield return (absent with { BrokerEpoch = broker.Epoch }, end);
            }
        }
    }

    private static PartitionImage? PlacementOf(MetadataImage image, AbsentReplica absent) =>
        image.Topic(absent.Partition.TopicId)?.Partition(absent.Partition.Partition);

    // A fenced broker can return in the same epoch, and a replica outside the ISR may have been down meanwhile.
    private bool IsCurrent(MetadataImage image, AbsentReplica absent) =>
        image.Brokers.GetValueOrDefault(absent.BrokerId) is { } broker && broker.Epoch == absent.BrokerEpoch
        && PlacementOf(image, absent) is { } placement && (broker.IsFenced || placement.IsLastLeaderUnknown)
        && (placement.Leader == PartitionImage.NoLeader || placement.Isr.Contains(brokerId));

    private IEnumerable<(AbsentReplica, long)> FindIn(MetadataImage image, TopicImage topic)
    {
        foreach ((int index, PartitionImage placement) in topic.Partitions.Index())
        {
            if (placement.Leader == PartitionImage.NoLeader || placement.Isr.Length == placement.Replicas.Length
                || !placement.Isr.Contains(brokerId) || logs.Find(new(topic.Name, index)) is not { } log)
            {
                continue;
            }

            foreach (int other in placement.Replicas.Except(placement.Isr))
            {
                if (image.Brokers.GetValueOrDefault(other) is not { IsFenced: true } broker) continue;
                yield return (new(new(topic.Id, index), other, broker.Epoch), log.LogEndOffset);
            }
        }
    }
}
