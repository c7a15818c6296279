using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>The error code and message for a request to a group.</summary>
internal sealed record GroupError(ErrorCode Code, string Message)
{
    /// <summary>The group does not exist, or has a different type than the request expects.</summary>
    public static GroupError NotFound(GroupTable table, string groupId, string kind) =>
        new(
            ErrorCode.GroupIdNotFound,
            table.TryFind(groupId, out _) ? $"Group {groupId} is not a {kind} group." : $"Group {groupId} not found.");
}
