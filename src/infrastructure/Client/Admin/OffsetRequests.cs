using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>Reads and sets the offsets of groups. Without partitions, a request asks for all that a group has.</summary>
public static class OffsetRequests
{
    public static OffsetFetchRequest Fetch(IEnumerable<string> groups, TopicPartition[]? partitions = null)
    {
        var topics = partitions?.ByTopic(
            static (name, numbers) => new OffsetFetchRequest.OffsetFetchRequestTopics { Name = name, PartitionIndexes = numbers });
        return new() { Groups = groups.ToArray(id => new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = id, Topics = topics }) };
    }

    public static OffsetCommitRequest Commit(string group, IEnumerable<KeyValuePair<TopicPartition, CommittedOffset>> offsets) => new()
    {
        GroupId = group,
        Topics = offsets.ByTopic(
            static (number, offset) => new OffsetCommitRequest.OffsetCommitRequestPartition
            {
                PartitionIndex = number,
                CommittedOffset = offset.Offset,
                CommittedLeaderEpoch = offset.LeaderEpoch,
                CommittedMetadata = offset.Metadata ?? "",
            },
            static (name, partitions) => new OffsetCommitRequest.OffsetCommitRequestTopic { Name = name, Partitions = partitions }),
    };

    public static DescribeShareGroupOffsetsRequest DescribeShares(IEnumerable<string> groups, TopicPartition[]? partitions = null)
    {
        var topics = partitions?.ByTopic(static (name, numbers) =>
            new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic { TopicName = name, Partitions = numbers });
        var asked = groups.ToArray(
            id => new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup { GroupId = id, Topics = topics });
        return new() { Groups = asked };
    }

    /// <summary>The partitions that have no error.</summary>
    public static IEnumerable<ShareOffset> Read(DescribeShareGroupOffsetsResponse response) =>
        from fetched in response.Groups
        from topic in fetched.Topics
        from each in topic.Partitions
        where each.ErrorCode == ErrorCode.None
        select new ShareOffset(
            fetched.GroupId, new(topic.TopicName, each.PartitionIndex), topic.TopicId, each.StartOffset, each.LeaderEpoch, each.Lag);

    public static AlterShareGroupOffsetsRequest AlterShares(string group, IEnumerable<KeyValuePair<TopicPartition, long>> offsets) => new()
    {
        GroupId = group,
        Topics = offsets.ByTopic(
            static (number, offset) =>
                new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition { PartitionIndex = number, StartOffset = offset },
            static (name, partitions) =>
                new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic { TopicName = name, Partitions = partitions }),
    };
}

/// <summary>Where a share group stands in a partition. A number is -1 if it is not known.</summary>
public sealed record ShareOffset(string Group, TopicPartition Partition, Uuid TopicId, long StartOffset, int LeaderEpoch, long Lag);
