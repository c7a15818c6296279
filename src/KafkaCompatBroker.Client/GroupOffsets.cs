using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>An offset that a group committed; the epoch is -1 when unknown.</summary>
public readonly record struct CommittedOffset(long Offset, int LeaderEpoch = -1);

/// <summary>The offsets that a group committed.</summary>
public static class GroupOffsets
{
    private const short NamesHighest = 9;

    /// <summary>All committed offsets, in the order of the response.</summary>
    public static Dictionary<TopicPartition, CommittedOffset> Committed(ClusterClient client, string group)
    {
        OffsetFetchRequest request = new() { Groups = [new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = group, Topics = null }] };
        OffsetFetchResponse response = client.CallCoordinator<OffsetFetchRequest, OffsetFetchResponse>(
            "listConsumerGroupOffsets", CoordinatorKind.Group, group, request,
            static response => (response.Groups.Length > 0 ? response.Groups[0].ErrorCode : response.ErrorCode, null), NamesHighest);
        Dictionary<TopicPartition, CommittedOffset> found = [];
        foreach (OffsetFetchResponse.OffsetFetchResponseTopics topic in response.Groups[0].Topics)
        {
            foreach (OffsetFetchResponse.OffsetFetchResponsePartitions partition in topic.Partitions)
            {
                if (partition.ErrorCode == ErrorCode.None && partition.CommittedOffset >= 0)
                {
                    found[new TopicPartition(topic.Name, partition.PartitionIndex)] =
                        new(partition.CommittedOffset, partition.CommittedLeaderEpoch);
                }
            }
        }

        return found;
    }

    /// <summary>All committed offsets, without leader epochs.</summary>
    public static Dictionary<TopicPartition, long> Of(ClusterClient client, string group) =>
        Committed(client, group).ToDictionary(static offset => offset.Key, static offset => offset.Value.Offset);

    /// <summary>Commits offsets for a group that has no members.</summary>
    public static void Alter(ClusterClient client, string group, IReadOnlyDictionary<TopicPartition, long> offsets) =>
        Commit(client, group, offsets.ToDictionary(offset => offset.Key, offset => new CommittedOffset(offset.Value)), null, null);

    /// <summary>Commits offsets as a member.</summary>
    public static void Commit(
        ClusterClient client, string group, Dictionary<TopicPartition, CommittedOffset> offsets, GroupMember? member, string? instanceId)
    {
        if (offsets.Count == 0) return;
        OffsetCommitRequest request = new()
        {
            GroupId = group,
            MemberId = member?.Id ?? "",
            GenerationIdOrMemberEpoch = member?.Epoch ?? -1,
            GroupInstanceId = instanceId,
            Topics = offsets.GroupBy(static offset => offset.Key.Topic)
                .ToArray(static topic => new OffsetCommitRequest.OffsetCommitRequestTopic
                {
                    Name = topic.Key,
                    Partitions = topic.ToArray(static offset => new OffsetCommitRequest.OffsetCommitRequestPartition
                    {
                        PartitionIndex = offset.Key.Partition,
                        CommittedOffset = offset.Value.Offset,
                        CommittedLeaderEpoch = offset.Value.LeaderEpoch,
                        CommittedMetadata = "",
                    }),
                }),
        };
        client.CallCoordinator<OffsetCommitRequest, OffsetCommitResponse>(
            "alterConsumerGroupOffsets", CoordinatorKind.Group, group, request,
            static response => (response.Topics.SelectMany(static topic => topic.Partitions)
                .FirstOrDefault(static partition => partition.ErrorCode != ErrorCode.None)?.ErrorCode ?? ErrorCode.None, null),
                    NamesHighest);
    }
}
