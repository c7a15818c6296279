using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.MetadataResponse;

namespace KafkaCompatBroker.Broker.Handlers.Topics;

/// <summary>The partitions of a topic in a Metadata response. Responses may share them, so nothing may change one.</summary>
internal static class PartitionDescriptions
{
    private const short FirstVersionWithListenerErrors = 6;

    /// <summary>Describes a topic's partitions, and reuses each earlier description that says the same.</summary>
    public static MetadataResponsePartition[] Of(
        MetadataImage image, TopicImage topic, string listener, short version, MetadataResponsePartition[] earlier)
    {
        var partitions = new MetadataResponsePartition[topic.Partitions.Length];
        for (int index = 0; index < partitions.Length; index++)
        {
            PartitionImage partition = topic.Partitions[index];
            ErrorCode error = PartitionHealth.ErrorOf(image, partition, listener);
            if (error == ErrorCode.ListenerNotFound && version < FirstVersionWithListenerErrors) error = ErrorCode.LeaderNotAvailable;
            int leader = error == ErrorCode.None ? partition.Leader : PartitionImage.NoLeader;
            int[] offline = PartitionHealth.OfflineReplicas(image, partition, listener);
            bool isSame = index < earlier.Length && earlier[index] is var known
                && (known.ErrorCode, known.LeaderId, known.LeaderEpoch) == (error, leader, partition.LeaderEpoch)
                && known.ReplicaNodes == partition.Replicas && known.IsrNodes == partition.Isr
                && known.OfflineReplicas.AsSpan().SequenceEqual(offline);
            partitions[index] = isSame ? earlier[index] : new()
            {
                ErrorCode = error,
                PartitionIndex = index,
                LeaderId = leader,
                LeaderEpoch = partition.LeaderEpoch,
                ReplicaNodes = partition.Replicas,
                IsrNodes = partition.Isr,
                OfflineReplicas = offline,
            };
        }

        return partitions;
    }
}
