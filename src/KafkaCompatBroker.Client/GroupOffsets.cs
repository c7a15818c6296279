using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>An offset that a group committed; the epoch is -1 when unknown.</summary>
public readonly record struct CommittedOffset(long Offset, int LeaderEpoch = -1);

/// <summary>The offsets that a group committed.</summary>
public static class GroupOffsets
{
    private const short NamesHighest = 9;

    /// <summary>All of them, in the order of the answer.</summary>
    public static Dictionary<TopicPartition, CommittedOffset> Committed(ClusterClient client, string group)
    {
        OffsetFetchRequest request = new() { Groups = [new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = group, Topics = null }] };
        OffsetFetchResponse answer = client.CallCoordinator<OffsetFetchRequest, OffsetFetchResponse>(
            "listConsumerGroupOffsets", CoordinatorKind.Group, group, request,
            static answer => (answer.Groups.Length > 0 ? answer.Groups[0].ErrorCode : answer.ErrorCode, null), NamesHighest);
        Dictionary<TopicPartition, CommittedOffset> found = [];
        foreach (OffsetFetchResponse.OffsetFetchResponseTopics topic in answer.Groups[0].Topics)
        {
            foreach (OffsetFetchResponse.OffsetFetchResponsePartitions one in topic.Partitions)
            {
                if (one.ErrorCode == ErrorCode.None && one.CommittedOffset >= 0)
                    found[new TopicPartition(topic.Name, one.PartitionIndex)] = new(one.CommittedOffset, one.CommittedLeaderEpoch);
            }
        }

        return found;
    }

    /// <summary>All of them without their epochs.</summary>
    public static Dictionary<TopicPartition, long> Of(ClusterClient client, string group) =>
        Committed(client, group).ToDictionary(static one => one.Key, static one => one.Value.Offset);

    /// <summary>Commits offsets for a group that has no members.</summary>
    public static void Alter(ClusterClient client, string group, IReadOnlyDictionary<TopicPartition, long> offsets) =>
        Commit(client, group, offsets.ToDictionary(static one => one.Key, static one => new CommittedOffset(one.Value)), null, null);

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
            Topics =
            [
                .. offsets.GroupBy(static one => one.Key.Topic).Select(static topic => new OffsetCommitRequest.OffsetCommitRequestTopic
                {
                    Name = topic.Key,
                    Partitions =
                    [
                        .. topic.Select(static one => new OffsetCommitRequest.OffsetCommitRequestPartition
                        {
                            PartitionIndex = one.Key.Partition,
                            CommittedOffset = one.Value.Offset,
                            CommittedLeaderEpoch = one.Value.LeaderEpoch,
                            CommittedMetadata = "",
                        }),
                    ],
                }),
            ],
        };
        client.CallCoordinator<OffsetCommitRequest, OffsetCommitResponse>(
            "alterConsumerGroupOffsets", CoordinatorKind.Group, group, request,
            static answer => (answer.Topics.SelectMany(static topic => topic.Partitions)
                .FirstOrDefault(static one => one.ErrorCode != ErrorCode.None)?.ErrorCode ?? ErrorCode.None, null), NamesHighest);
    }
}
