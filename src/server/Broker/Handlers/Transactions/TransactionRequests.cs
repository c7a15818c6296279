using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>What requests of transactional producers have in common.</summary>
internal static class TransactionRequests
{
    /// <summary>Maps PRODUCER_FENCED to INVALID_PRODUCER_EPOCH for versions that do not support it (KIP-588).</summary>
    public static ErrorCode Fencing(ErrorCode error, bool knowsFenced) =>
        error == ErrorCode.ProducerFenced && !knowsFenced ? ErrorCode.InvalidProducerEpoch : error;

    /// <summary>The partition of the offsets topic that a group belongs to.</summary>
    /// <param name="image">Provides the partition count.</param>
    /// <param name="configuredCount">The partition count to use while the topic does not exist.</param>
    public static TopicPartition OffsetsPartition(MetadataImage image, int configuredCount, string groupId) => new(
        TopicName.GroupMetadata,
        JavaHash.CoordinatorPartition(groupId, image.Topic(TopicName.GroupMetadata)?.Partitions.Length ?? configuredCount));
}
