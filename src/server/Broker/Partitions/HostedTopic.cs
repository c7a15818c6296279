using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// The replicas of one topic on this broker, by partition index. Replaced as a whole when the set changes, so that requests read it
/// without a lock.
/// </summary>
/// <param name="Name">Topic name.</param>
/// <param name="Id">Topic id.</param>
/// <param name="Partitions">Replicas by partition index; null where this broker has none.</param>
/// <param name="Counts">The topic's metrics, carried over when the record is replaced.</param>
/// <param name="HasAllReplicas">False if a replica that is assigned to this broker could not be opened.</param>
internal sealed record HostedTopic(string Name, Uuid Id, Partition?[] Partitions, TopicCounts Counts, bool HasAllReplicas)
{
    public Partition? Find(int index) => (uint)index < (uint)Partitions.Length ? Partitions[index] : null;
}
