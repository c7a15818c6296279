using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage;

internal static class MetadataTopic
{
    /// <summary>The metadata log is opened by itself and is in no checkpoint, as in Apache Kafka.</summary>
    public static readonly TopicPartition Partition = new("__cluster_metadata", 0);
}
