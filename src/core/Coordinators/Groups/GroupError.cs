using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>The error code and message for a request to a group. The messages are Kafka's, because users search for them.</summary>
internal sealed record GroupError(ErrorCode Code, string Message)
{
    /// <summary>The group does not exist, or has a different type than the request expects.</summary>
    public static GroupError NotFound(GroupTable table, string groupId, string kind) =>
        new(
            ErrorCode.GroupIdNotFound,
            table.TryFind(groupId, out _) ? $"Group {groupId} is not a {kind} group." : $"Group {groupId} not found.");

    public static GroupError FencedEpoch(string kind, GroupMember member, int epoch)
    {
        string relation = epoch > member.Epoch ? "greater" : "smaller";
        return new(
            ErrorCode.FencedMemberEpoch,
            $"The {kind} group member has a {relation} member epoch ({epoch}) than the one known by the group coordinator "
            + $"({member.Epoch}). The member must abandon all its partitions and rejoin.");
    }

    /// <summary>A member joins with the instance id of one that has not left.</summary>
    public static GroupError UnreleasedInstance(string memberId, GroupMember owner) =>
        new(
            ErrorCode.UnreleasedInstanceId,
            $"Static member {memberId} with instance id {owner.InstanceId} cannot join the group because the instance id is "
            + $"owned by {owner.MemberId} member.");
}
