using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>Applies the records of share groups. Compaction removes older records, so no record may rely on an earlier one.</summary>
internal static class ShareGroupReplay
{
    public static void Apply(ShareGroups context, in CoordinatorRecord record)
    {
        switch (record.Key)
        {
            case ShareGroupMetadataKey key when record.Value is null:
                if (context.Find(key.GroupId) is not null) context.Table.Remove(key.GroupId);
                break;
            case ShareGroupMetadataKey key:
                context.FindOrMake(key.GroupId).SetEpoch(
                    ((ShareGroupMetadataValue)record.Value).Epoch, ((ShareGroupMetadataValue)record.Value).MetadataHash);
                break;
            case ShareGroupTargetAssignmentMetadataKey key:
                context.Change(key.GroupId, record.Value as ShareGroupTargetAssignmentMetadataValue,
                    static (group, value) => group.SetTargetEpoch(value.AssignmentEpoch, value.AssignmentTimestamp),
                    static group => group.SetTargetEpoch(-1, 0));
                break;
            case ShareGroupStatePartitionMetadataKey key:
                context.Change(key.GroupId, record.Value as ShareGroupStatePartitionMetadataValue,
                    static (group, value) => group.SetState(value), static group => group.SetState(null));
                break;
            case ShareGroupTargetAssignmentMemberKey key:
                context.Change(key.GroupId, record.Value as ShareGroupTargetAssignmentMemberValue,
                    (group, value) => group.SetTarget(key.MemberId, PartitionsByTopic.Of(
                        value.TopicPartitions.Select(static topic => (topic.TopicId, (IEnumerable<int>)topic.Partitions)))),
                    group => group.RemoveTarget(key.MemberId));
                break;
            case ShareGroupMemberMetadataKey key:
                context.Change(key.GroupId, record.Value as ShareGroupMemberMetadataValue,
                    (group, value) => group.Put((group.Member(key.MemberId) ?? new ShareMember(key.MemberId)) with
                    {
                        RackId = value.RackId,
                        ClientId = value.ClientId,
                        ClientHost = value.ClientHost,
                        TopicNames = ConsumerMember.Normalize(value.SubscribedTopicNames),
                    }),
                    group => group.Remove(key.MemberId));
                break;
            case ShareGroupCurrentMemberAssignmentKey key when record.Value is ShareGroupCurrentMemberAssignmentValue value:
                ShareGroup ofMember = context.FindOrMake(key.GroupId);
                ofMember.Put((ofMember.Member(key.MemberId) ?? new ShareMember(key.MemberId)) with
                {
                    Epoch = value.MemberEpoch,
                    PreviousEpoch = value.PreviousMemberEpoch,
                    Assigned = PartitionsByTopic.Of(
                        value.AssignedPartitions.Select(static topic => (topic.TopicId, (IEnumerable<int>)topic.Partitions))),
                });
                break;
        }
    }
}
