using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>The requests that describe or change partitions.</summary>
public static class PartitionRequests
{
    public static DescribeQuorumRequest DescribeQuorum() =>
        new() { Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [new()] }] };

    /// <summary>Null asks for all partitions.</summary>
    public static DescribeLogDirsRequest DescribeLogDirs(IEnumerable<TopicPartition>? partitions) => new()
    {
        Topics = partitions?.ByTopic(
            static (name, numbers) => new DescribeLogDirsRequest.DescribableLogDirTopic { Topic = name, Partitions = numbers }),
    };

    public static IEnumerable<DescribedReplica> ReplicasIn(params DescribeLogDirsResponse.DescribeLogDirsResult[] directories) =>
        from directory in directories
        from topic in directory.Topics
        from log in topic.Partitions
        select new DescribedReplica(new(topic.Name, log.PartitionIndex), directory.LogDir, log);

    public static DescribeProducersRequest DescribeProducers(IEnumerable<TopicPartition> partitions) => new()
    {
        Topics = partitions.ByTopic(
            static (name, numbers) => new DescribeProducersRequest.TopicRequest { Name = name, PartitionIndexes = numbers }),
    };

    /// <summary>Null stands for all partitions.</summary>
    public static ElectLeadersRequest ElectLeaders(IEnumerable<TopicPartition>? partitions, bool isUnclean = false) => new()
    {
        ElectionType = isUnclean ? (sbyte)1 : (sbyte)0,
        TopicPartitions = partitions?.ByTopic(
            static (name, numbers) => new ElectLeadersRequest.TopicPartitionsData { Topic = name, Partitions = numbers }),
    };

    /// <summary>Replicas of null cancel a reassignment.</summary>
    public static AlterPartitionReassignmentsRequest Reassign(IEnumerable<KeyValuePair<TopicPartition, int[]?>> replicas) => new()
    {
        Topics = replicas.ByTopic(
            static (index, ids) => new AlterPartitionReassignmentsRequest.ReassignablePartition { PartitionIndex = index, Replicas = ids },
            static (name, partitions) => new AlterPartitionReassignmentsRequest.ReassignableTopic { Name = name, Partitions = partitions }),
    };

    /// <summary>An offset of -1 stands for the high watermark.</summary>
    public static DeleteRecordsRequest DeleteRecords(IEnumerable<KeyValuePair<TopicPartition, long>> offsets, int timeoutMs) => new()
    {
        TimeoutMs = timeoutMs,
        Topics = offsets.ByTopic(
            static (number, offset) => new DeleteRecordsRequest.DeleteRecordsPartition { PartitionIndex = number, Offset = offset },
            static (name, partitions) => new DeleteRecordsRequest.DeleteRecordsTopic { Name = name, Partitions = partitions }),
    };
}

/// <summary>One log in a response to DescribeLogDirs.</summary>
public sealed record DescribedReplica(TopicPartition Partition, string Directory, DescribeLogDirsResponse.DescribeLogDirsPartition Log);
