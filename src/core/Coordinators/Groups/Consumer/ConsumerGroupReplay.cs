using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Applies the records of consumer groups, identically on the leader and on reload. Compaction removes older records, so no record may rely
/// on an earlier one, and a tombstone may delete something that does not exist.
/// </summary>
internal static class ConsumerGroupReplay
{
    /// <returns>False when the record is not one of a consumer group.</returns>
    public static bool TryApply(ConsumerGroupContext context, in CoordinatorRecord record)
    {
        switch (record.Key)
        {
            case ConsumerGroupMetadataKey key:
                context.Change(key.GroupId, record.Value as ConsumerGroupMetadataValue,
                    static (group, value) => group.SetEpoch(value.Epoch, value.MetadataHash), group => Delete(context, group));
                return true;
            case ConsumerGroupPartitionMetadataKey key:
                context.Change(key.GroupId, record.Value,
                    static (group, _) => group.HasPartitionMetadata = true, static group => group.HasPartitionMetadata = false);
                return true;
            case ConsumerGroupMemberMetadataKey key:
                context.Change(key.GroupId, record.Value as ConsumerGroupMemberMetadataValue,
                    (group, value) => PutMetadata(group, key.MemberId, value), group => group.Remove(key.MemberId));
                return true;
            case ConsumerGroupTargetAssignmentMetadataKey key:
                context.Change(key.GroupId, record.Value as ConsumerGroupTargetAssignmentMetadataValue,
                    static (group, value) => group.SetTargetEpoch(value.AssignmentEpoch, value.AssignmentTimestamp),
                    static group => group.SetTargetEpoch(-1, 0));
                return true;
            case ConsumerGroupTargetAssignmentMemberKey key:
                context.Change(key.GroupId, record.Value as ConsumerGroupTargetAssignmentMemberValue,
                    (group, value) => group.SetTarget(key.MemberId, PartitionsByTopic.Of(
                        value.TopicPartitions.Select(static topic => (topic.TopicId, (IEnumerable<int>)topic.Partitions)))),
                    group => group.RemoveTarget(key.MemberId));
                return true;
            case ConsumerGroupCurrentMemberAssignmentKey key:
                context.Change(key.GroupId, record.Value as ConsumerGroupCurrentMemberAssignmentValue,
                    (group, value) => PutAssignment(group, key.MemberId, value), group => RemoveAssignment(group, key.MemberId));
                return true;
            case ConsumerGroupRegularExpressionKey key:
                context.Change(key.GroupId, record.Value as ConsumerGroupRegularExpressionValue,
                    (group, value) => group.SetResolved(
                        key.RegularExpression, new(value.Topics.ToHashSet(StringComparer.Ordinal), value.Version, value.Timestamp)),
                    group => group.RemoveResolved(key.RegularExpression));
                return true;
            default:
                return false;
        }
    }

    private static void Delete(ConsumerGroupContext context, ConsumerGroup group)
    {
        context.CancelResolution(group.GroupId);
        context.Table.Remove(group.GroupId);
    }

    private static void PutMetadata(ConsumerGroup group, string memberId, ConsumerGroupMemberMetadataValue value) =>
        group.Put((group.Member(memberId) ?? new ConsumerMember(memberId)) with
        {
            InstanceId = value.InstanceId,
            RackId = value.RackId,
            ClientId = value.ClientId,
            ClientHost = value.ClientHost,
            TopicNames = ConsumerMember.Normalize(value.SubscribedTopicNames),
            TopicRegex = value.SubscribedTopicRegex ?? "",
            RebalanceTimeoutMs = value.RebalanceTimeoutMs,
            Assignor = value.ServerAssignor,
            Classic = value.ClassicMemberMetadata is null ? null : new ClassicMembership(
                value.ClassicMemberMetadata.SessionTimeoutMs,
                value.ClassicMemberMetadata.SupportedProtocols.ToArray(static offer =>
                    new ClassicMembership.Offer(offer.Name, offer.Metadata.ToArray()))),
        });

    private static void PutAssignment(ConsumerGroup group, string memberId, ConsumerGroupCurrentMemberAssignmentValue value) =>
        group.Put((group.Member(memberId) ?? new ConsumerMember(memberId)) with
        {
            Epoch = value.MemberEpoch,
            PreviousEpoch = value.PreviousMemberEpoch,
            State = value.State is >= 0 and <= (sbyte)MemberState.UnreleasedPartitions ? (MemberState)value.State : MemberState.Unknown,
            Assigned = Partitions(value.AssignedPartitions, value.MemberEpoch),
            PendingRevocation = Partitions(value.PartitionsPendingRevocation, value.MemberEpoch),
        });

    private static void RemoveAssignment(ConsumerGroup group, string memberId)
    {
        if (group.Member(memberId) is not { } member) return;
        group.Put(member with
        {
            Epoch = GroupMember.LeavingEpoch,
            PreviousEpoch = GroupMember.LeavingEpoch,
            Assigned = OwnedPartitions.None,
            PendingRevocation = OwnedPartitions.None,
        });
    }

    // Before 4.3 partitions had no epochs of their own: they count as assigned in the member's.
    private static OwnedPartitions Partitions(ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions[] topics, int memberEpoch) =>
        OwnedPartitions.Of(topics.SelectMany(topic =>
        topic.Partitions.Select((partition, index) => new AssignedPartition(
            topic.TopicId, partition, topic.AssignmentEpochs is { } epochs && index < epochs.Length ? epochs[index] : memberEpoch))));
}
