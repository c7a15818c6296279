using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>The requests that describe topics and their logs.</summary>
internal sealed class TopicCalls(ClusterAccess cluster) : ITopicCalls
{
    public ListedTopic[] List() => cluster.ListTopics().Where(static topic => topic.Name is not null).ToArray(ToListed);

    public Dictionary<TopicPartition, (long Offset, ErrorCode Error)> ListOffsets(IReadOnlyList<TopicPartition> partitions, OffsetKind kind)
    {
        long time = kind == OffsetKind.LogStart ? OffsetListing.Earliest : OffsetListing.Latest;
        var listed = cluster.ListOffsets(cluster.LeadersOf(partitions), time, isCommitted: kind == OffsetKind.LastStable);
        return partitions.ToDictionary(
            static partition => partition,
            partition => listed.GetValueOrDefault(partition) is { } each ? (each.Offset, each.Error) : (-1, ErrorCode.LeaderNotAvailable));
    }

    public Dictionary<TopicPartition, OpenTransaction[]> FindOpenTransactions(IReadOnlyCollection<TopicPartition> partitions) =>
        FindOpenTransactions(cluster, cluster.LeadersOf(partitions));

    /// <summary>Asks once, from any thread. A partition whose leader does not tell is left out.</summary>
    public static Dictionary<TopicPartition, OpenTransaction[]> FindOpenTransactions(
        ClusterAccess cluster, IEnumerable<LedPartition> partitions)
    {
        var described =
            from led in partitions.GroupBy(static partition => partition.Leader, static partition => partition.Key)
            from topic in DescribeProducers(cluster, led).Topics
            from partition in topic.Partitions
            where partition.ErrorCode == ErrorCode.None
            let key = new TopicPartition(topic.Name, partition.PartitionIndex)
            select (key, partition.ActiveProducers.Where(static each => each.CurrentTxnStartOffset >= 0).ToArray(each =>
                new OpenTransaction(key, each.CurrentTxnStartOffset, each.ProducerId, (short)each.ProducerEpoch, each.CoordinatorEpoch)));
        return described.ToDictionary();
    }

    public Dictionary<TopicPartition, long> ReadSizes(IEnumerable<TopicPartition> partitions)
    {
        DescribeLogDirsRequest request = new()
        {
            Topics = partitions.ByTopic(
                static (name, numbers) => new DescribeLogDirsRequest.DescribableLogDirTopic { Topic = name, Partitions = numbers }),
        };
        if (request.Topics.Length == 0 || !cluster.Serves(ApiKey.DescribeLogDirs)) return [];
        var replicas =
            from broker in cluster.Admin.CallAll<DescribeLogDirsRequest, DescribeLogDirsResponse>(
                "describeLogDirs", request, static _ => default)
            from directory in broker.Response.Results
            from topic in directory.Topics
            from partition in topic.Partitions
            group partition.PartitionSize by new TopicPartition(topic.Name, partition.PartitionIndex);
        return replicas.ToDictionary(static sizes => sizes.Key, static sizes => sizes.Max());
    }

    private static DescribeProducersResponse DescribeProducers(ClusterAccess cluster, IGrouping<int, TopicPartition> led)
    {
        DescribeProducersRequest request = new()
        {
            Topics = led.ByTopic(
                static (name, numbers) => new DescribeProducersRequest.TopicRequest { Name = name, PartitionIndexes = numbers }),
        };
        try
        {
            return cluster.Partitions.CallAsync<DescribeProducersRequest, DescribeProducersResponse>(led.Key, request)
                .GetAwaiter().GetResult();
        }
        catch (Exception cause) when (CallFailures.Covers(cause))
        {
            return new();
        }
    }

    private ListedTopic ToListed(MetadataResponse.MetadataResponseTopic topic)
    {
        bool lacksRead = topic.TopicAuthorizedOperations >= 0 && (topic.TopicAuthorizedOperations & (1 << (int)AclOperation.Read)) == 0;
        ErrorCode error = topic.ErrorCode == ErrorCode.None && lacksRead ? ErrorCode.TopicAuthorizationFailed : topic.ErrorCode;
        string? problem = error == ErrorCode.None ? null : cluster.Explain(error, null, $"READ on the topic {topic.Name}");

        // A partition has more replicas while it is being moved.
        int replicas = topic.Partitions.Select(static each => each.ReplicaNodes.Length).DefaultIfEmpty().Min();
        return new(topic.Name!, topic.TopicId, topic.Partitions.Length, replicas, problem)
        {
            OfflinePartitions = topic.Partitions.Count(static each => each.LeaderId < 0),
            LeaderEpochs = topic.Partitions.Sum(static each => (long)each.LeaderEpoch),
        };
    }
}
