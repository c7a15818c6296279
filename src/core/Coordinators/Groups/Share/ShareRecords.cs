using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>The records of share groups. All values have only version 0.</summary>
internal static class ShareRecords
{
    public static CoordinatorRecord Epoch(string groupId, int epoch, long metadataHash) => new(
        new ShareGroupMetadataKey { GroupId = groupId }, new ShareGroupMetadataValue { Epoch = epoch, MetadataHash = metadataHash });

    public static CoordinatorRecord Member(string groupId, ShareMember member) => new(
        new ShareGroupMemberMetadataKey { GroupId = groupId, MemberId = member.MemberId },
        new ShareGroupMemberMetadataValue
        {
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            SubscribedTopicNames = member.TopicNames,
        });

    public static CoordinatorRecord Target(string groupId, string memberId, PartitionsByTopic target) => new(
        new ShareGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId },
        new ShareGroupTargetAssignmentMemberValue
        {
            TopicPartitions = target.Topics.ToArray(static topic => new ShareGroupTargetAssignmentMemberValue.TopicPartition
            {
                TopicId = topic.Topic,
                Partitions = topic.Partitions,
            }),
        });

    public static CoordinatorRecord TargetEpoch(string groupId, int epoch, long timestampMs) => new(
        new ShareGroupTargetAssignmentMetadataKey { GroupId = groupId },
        new ShareGroupTargetAssignmentMetadataValue { AssignmentEpoch = epoch, AssignmentTimestamp = timestampMs });

    public static CoordinatorRecord Assignment(string groupId, ShareMember member) => new(
        new ShareGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = member.MemberId },
        new ShareGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = member.Epoch,
            PreviousMemberEpoch = member.PreviousEpoch,
            AssignedPartitions =
                member.Assigned.Topics.ToArray(static topic => new ShareGroupCurrentMemberAssignmentValue.TopicPartitions
                {
                    TopicId = topic.Topic,
                    Partitions = topic.Partitions,
                }),
        });

    public static CoordinatorRecord State(string groupId, ShareGroupStatePartitionMetadataValue state) =>
        new(new ShareGroupStatePartitionMetadataKey { GroupId = groupId }, state);

    /// <summary>Writes the tombstones of a member: its assignments first, its metadata last.</summary>
    public static void WriteMemberTombstones(ShardStep step, string groupId, string memberId)
    {
        step.Write(CoordinatorRecord.Tombstone(new ShareGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = memberId }));
        step.Write(CoordinatorRecord.Tombstone(new ShareGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId }));
        step.Write(CoordinatorRecord.Tombstone(new ShareGroupMemberMetadataKey { GroupId = groupId, MemberId = memberId }));
    }
}
