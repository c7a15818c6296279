using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>A partition with the broker that is to serve it.</summary>
/// <param name="TopicId">The topic's id, which newer versions of the requests have in place of the name.</param>
/// <param name="Leader">The broker; -1 while there is no leader.</param>
/// <param name="LeaderEpoch">The epoch that the leader must have for a fetch or a look-up of offsets; -1 for any.</param>
public sealed record LedPartition(string Topic, Uuid TopicId, int Index, int Leader, int LeaderEpoch = -1)
{
    public TopicPartition Key => new(Topic, Index);

    /// <summary>The partition as a node's metadata has it; null if it does not exist.</summary>
    public static LedPartition? Find(MetadataImage image, TopicPartition name) =>
        image.Topic(name.Topic) is { } topic && topic.Partition(name.Partition) is { } partition
            ? new(name.Topic, topic.Id, name.Partition, partition.Leader)
            : null;

    /// <summary>The partitions of a topic in a Metadata response, in order.</summary>
    public static IEnumerable<LedPartition> AllOf(MetadataResponse.MetadataResponseTopic topic) => topic.Partitions
        .Select(partition => new LedPartition(topic.Name!, topic.TopicId, partition.PartitionIndex, partition.LeaderId))
        .OrderBy(static partition => partition.Index);

    /// <summary>Every partition of a Metadata response with its leader's epoch, including those that have no leader.</summary>
    public static Dictionary<TopicPartition, LedPartition> ByName(MetadataResponse metadata)
    {
        Dictionary<TopicPartition, LedPartition> partitions = [];
        foreach (MetadataResponse.MetadataResponseTopic topic in metadata.Topics)
        {
            foreach (MetadataResponse.MetadataResponsePartition each in topic.Partitions)
            {
                LedPartition led = new(topic.Name ?? "", topic.TopicId, each.PartitionIndex, each.LeaderId, each.LeaderEpoch);
                partitions[led.Key] = led;
            }
        }

        return partitions;
    }
}
