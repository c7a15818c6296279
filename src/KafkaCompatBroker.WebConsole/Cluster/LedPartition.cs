using System.Net;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>A partition with its leader, which is -1 while there is none.</summary>
internal sealed record LedPartition(string Topic, Uuid TopicId, int Index, int Leader)
{
    public TopicPartition Key => new(Topic, Index);

    public static IEnumerable<LedPartition> AllOf(MetadataResponse.MetadataResponseTopic topic) => topic.Partitions
        .Select(partition => new LedPartition(topic.Name!, topic.TopicId, partition.PartitionIndex, partition.LeaderId))
        .OrderBy(static partition => partition.Index);

    /// <exception cref="RefusedCallException">There is no such partition, or it has no leader.</exception>
    public static LedPartition Of(MetadataResponse.MetadataResponseTopic topic, int index)
    {
        LedPartition partition = AllOf(topic).ElementAtOrDefault(index)
            ?? throw new RefusedCallException(HttpStatusCode.NotFound, $"{topic.Name} has no partition {index}.");
        if (partition.Leader < 0) RefusedCallException.ThrowIfError(ErrorCode.LeaderNotAvailable);
        return partition;
    }
}
