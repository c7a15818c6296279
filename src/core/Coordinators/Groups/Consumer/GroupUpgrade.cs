using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Finds the group for a heartbeat. A joining member creates a new group, or upgrades a classic group of consumers, whose members keep
/// using the classic protocol (group.consumer.migration.policy). A group built here is used only for the decision; the real one is created
/// when its records are applied.
/// </summary>
internal static class GroupUpgrade
{
    /// <returns>
    /// GROUP_ID_NOT_FOUND when the group does not exist and the member is not joining, or when it cannot be upgraded; null otherwise.
    /// </returns>
    public static GroupError? TryGetOrCreate(
        ConsumerGroupContext context, ShardStep step, string groupId, bool isJoining, List<CoordinatorRecord> records,
        out ConsumerGroup group)
    {
        context.Table.TryFind(groupId, out Group? found);
        if (found is ConsumerGroup existing)
        {
            group = existing;
            return null;
        }

        group = new ConsumerGroup(context, groupId);
        if (found is null && !isJoining) return new GroupError(ErrorCode.GroupIdNotFound, $"Consumer group {groupId} not found.");
        if (found is not null && (!isJoining || found is not ClassicGroup)) return GroupError.NotFound(context.Table, groupId, "consumer");
        if (found is not ClassicGroup classic) return null;
        if (classic.Members.Count > 0) return TryConvert(context, step, classic, records, group);
        records.Add(CoordinatorRecord.Tombstone(new GroupMetadataKey { Group = groupId }));
        return null;
    }

    private static GroupError? TryConvert(
        ConsumerGroupContext context, ShardStep step, ClassicGroup classic, List<CoordinatorRecord> records, ConsumerGroup group)
    {
        if ((context.Table.Settings.ConsumerMigrationPolicy & GroupMigrationPolicy.Upgrade) == 0)
        {
            return Refuse(group.GroupId, "online upgrade is disabled");
        }

        if (classic.ProtocolType != ConsumerProtocol.Type)
        {
            return Refuse(group.GroupId, "the group does not use the consumer embedded protocol");
        }

        if (classic.Members.Count > context.Table.Settings.ConsumerMaxSize)
        {
            return Refuse(group.GroupId, "the group size exceeds the consumer group maximum size");
        }

        if (ClassicConversion.TryConvert(context, classic, group) is { } reason) return Refuse(group.GroupId, reason);

        // Members with a pending JoinGroup or SyncGroup rejoin and then find the new group.
        foreach (ClassicMember member in classic.Members.All)
        {
            classic.Rebalance.FailPendingRequests(step, member, ErrorCode.RebalanceInProgress, ErrorCode.RebalanceInProgress);
            context.Timers.RenewSession(group.GroupId, member.MemberId, step.NowMs + member.SessionTimeoutMs);
        }

        Write(group, records);
        return null;
    }

    private static void Write(ConsumerGroup group, List<CoordinatorRecord> records)
    {
        records.Add(CoordinatorRecord.Tombstone(new GroupMetadataKey { Group = group.GroupId }));
        records.AddRange(group.Members.Select(member => ConsumerGroupRecords.Member(group.GroupId, member)));
        records.Add(ConsumerGroupRecords.Epoch(group.GroupId, group.Epoch, group.MetadataHash));
        records.AddRange(group.Targets.Select(target => ConsumerGroupRecords.Target(group.GroupId, target.Key, target.Value)));
        records.Add(ConsumerGroupRecords.TargetEpoch(group.GroupId, group.TargetEpoch, group.TargetTimestampMs));
        records.AddRange(group.Members.Select(member => ConsumerGroupRecords.Assignment(group.GroupId, member)));
    }

    private static GroupError Refuse(string groupId, string reason) =>
        new(ErrorCode.GroupIdNotFound, $"Cannot upgrade classic group {groupId} to consumer group because {reason}.");
}
