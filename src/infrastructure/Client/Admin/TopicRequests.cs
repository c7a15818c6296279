using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using DescribedTopic = KafkaCompatBroker.Protocol.Messages.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
using Partition = KafkaCompatBroker.Protocol.Messages.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>Describes and deletes topics.</summary>
public static class TopicRequests
{
    private const int PartitionsMax = 2000;

    /// <summary>Null asks for all topics.</summary>
    public static MetadataRequest Metadata(IEnumerable<string>? names, bool mayCreate = false, bool withOperations = false) => new()
    {
        Topics = names?.ToArray(static name => new MetadataRequest.MetadataRequestTopic { Name = name }),
        AllowAutoTopicCreation = mayCreate,
        IncludeTopicAuthorizedOperations = withOperations,
    };

    /// <summary>For metadata with the authorized operations. Unlike an attempt, this makes no broker log a denial.</summary>
    public static bool Allows(this MetadataResponse.MetadataResponseTopic topic, AclOperation operation) =>
        (topic.TopicAuthorizedOperations & (1 << (int)operation)) != 0;

    public static DeleteTopicsRequest Delete(IEnumerable<string> names, int timeoutMs) =>
        new() { TimeoutMs = timeoutMs, Topics = names.ToArray(static name => new DeleteTopicsRequest.DeleteTopicState { Name = name }) };

    /// <summary>Describes topics in the order of their names, with as many requests as the partition limit needs.</summary>
    public static List<DescribedTopic> Describe(ClusterClient client, IReadOnlyCollection<string> names, int? partitionsMax = null)
    {
        if (!client.Retry("describeTopics", () => client.Any().Serves(ApiKey.DescribeTopicPartitions)))
        {
            return [.. client.Metadata("describeTopics", names).Topics.Select(FromMetadata)
                .OrderBy(static topic => topic.Name, StringComparer.Ordinal)];
        }

        List<DescribedTopic> found = [];
        DescribeTopicPartitionsRequest request = new()
        {
            ResponsePartitionLimit = partitionsMax ?? PartitionsMax,
            Topics =
                names.Order(StringComparer.Ordinal)
                    .ToArray(static name => new DescribeTopicPartitionsRequest.TopicRequest { Name = name }),
        };
        while (true)
        {
            DescribeTopicPartitionsResponse response = client.Call("describeTopics", request);
            foreach (DescribedTopic topic in response.Topics)
            {
                if (topic.ErrorCode != ErrorCode.None) throw new ServerErrorException(topic.ErrorCode);
                if (found.Count > 0 && found[^1].Name == topic.Name) found[^1].Partitions = [.. found[^1].Partitions, .. topic.Partitions];
                else found.Add(topic);
            }

            if (response.NextCursor is not { } next) return found;
            request.Cursor =
                new DescribeTopicPartitionsRequest.CursorData { TopicName = next.TopicName, PartitionIndex = next.PartitionIndex };
        }
    }

    private static DescribedTopic FromMetadata(MetadataResponse.MetadataResponseTopic topic) => topic.ErrorCode != ErrorCode.None
        ? throw new ServerErrorException(topic.ErrorCode)
        : new DescribedTopic
        {
            Name = topic.Name,
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.OrderBy(static partition => partition.PartitionIndex).ToArray(static partition => new Partition
            {
                PartitionIndex = partition.PartitionIndex,
                LeaderId = partition.LeaderId,
                ReplicaNodes = partition.ReplicaNodes,
                IsrNodes = partition.IsrNodes,
            }),
        };
}
