using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>Applies the records of streams groups. Compaction removes older records, so no record may rely on an earlier one.</summary>
internal static class StreamsGroupReplay
{
    /// <returns>False when the record is not one of a streams group.</returns>
    public static bool TryApply(StreamsGroups context, in CoordinatorRecord record)
    {
        switch (record.Key)
        {
            case StreamsGroupMetadataKey key when record.Value is null:
                if (context.Find(key.GroupId) is not null) context.Table.Remove(key.GroupId);
                return true;
            case StreamsGroupMetadataKey key:
                context.FindOrMake(key.GroupId).SetMetadata((StreamsGroupMetadataValue)record.Value);
                return true;
            case StreamsGroupTopologyKey key:
                context.Change(key.GroupId, record.Value as StreamsGroupTopologyValue,
                    static (group, value) => group.SetTopology(value), static group => group.SetTopology(null));
                return true;
            case StreamsGroupTargetAssignmentMetadataKey key:
                context.Change(key.GroupId, record.Value as StreamsGroupTargetAssignmentMetadataValue,
                    static (group, value) => group.SetTargetEpoch(value.AssignmentEpoch, value.AssignmentTimestamp),
                    static group => group.SetTargetEpoch(-1, 0));
                return true;
            case StreamsGroupTargetAssignmentMemberKey key:
                context.Change(key.GroupId, record.Value as StreamsGroupTargetAssignmentMemberValue,
                    (group, value) => group.SetTarget(key.MemberId, StreamsRecords.Tasks(value)),
                    group => group.RemoveTarget(key.MemberId));
                return true;
            case StreamsGroupMemberMetadataKey key:
                context.Change(key.GroupId, record.Value as StreamsGroupMemberMetadataValue,
                    (group, value) => group.Put((group.Member(key.MemberId) ?? new StreamsMember(key.MemberId)).With(value)),
                    group => group.Remove(key.MemberId));
                return true;
            case StreamsGroupCurrentMemberAssignmentKey key:
                context.Change(key.GroupId, record.Value as StreamsGroupCurrentMemberAssignmentValue,
                    (group, value) => group.Put((group.Member(key.MemberId) ?? new StreamsMember(key.MemberId)).With(value)),
                    group => TakeTasks(group, key.MemberId));
                return true;
            default:
                return false;
        }
    }

    private static void TakeTasks(StreamsGroup group, string memberId)
    {
        if (group.Member(memberId) is not { } member) return;
        group.Put(member with
        {
            Epoch = GroupMember.LeavingEpoch,
            PreviousEpoch = GroupMember.LeavingEpoch,
            Assigned = StreamsTasks.None,
            PendingRevocation = StreamsTasks.None,
        });
    }
}
