using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Validates a ConsumerGroupHeartbeat. The error messages are Kafka's, because clients print them and users search for them.
/// </summary>
internal static class HeartbeatChecks
{
    /// <summary>From this version on members choose their ids themselves (KIP-1082).</summary>
    private const short FirstVersionWithClientIds = 1;

    /// <summary>Validates the request without looking at the group.</summary>
    /// <returns>INVALID_REQUEST, UNSUPPORTED_ASSIGNOR; null otherwise.</returns>
    public static GroupError? Request(ConsumerGroupHeartbeatRequest request, short version, IEnumerable<string> assignors)
    {
        int epoch = request.MemberEpoch;
        if ((version >= FirstVersionWithClientIds || epoch is > 0 or ConsumerMember.LeavingEpoch) && IsBlank(request.MemberId))
        {
            return Invalid("MemberId can't be empty.");
        }

        if (IsBlank(request.GroupId)) return Invalid("GroupId can't be empty.");
        if (IsBlank(request.InstanceId)) return Invalid("InstanceId can't be empty.");
        if (IsBlank(request.RackId)) return Invalid("RackId can't be empty.");
        switch (epoch)
        {
            case 0 when request.RebalanceTimeoutMs == -1:
                return Invalid("RebalanceTimeoutMs must be provided in first request.");
            case 0 when request.TopicPartitions is not { Length: 0 }:
                return Invalid("TopicPartitions must be empty when (re-)joining.");
            case 0 when request.SubscribedTopicNames is null && request.SubscribedTopicRegex is null:
                return Invalid("Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
            case ConsumerMember.StaticLeaveEpoch when request.InstanceId is null:
                return Invalid("InstanceId can't be null.");
            case < ConsumerMember.StaticLeaveEpoch:
                return Invalid("MemberEpoch is invalid.");
        }

        return request.ServerAssignor is null || assignors.Contains(request.ServerAssignor)
            ? null
            : new GroupError(
                ErrorCode.UnsupportedAssignor,
                $"ServerAssignor {request.ServerAssignor} is not supported. Supported assignors: {string.Join(", ", assignors)}.");
    }

    /// <returns>
    /// FENCED_MEMBER_EPOCH when the epoch is not the member's, unless the member may have missed the last response; null otherwise.
    /// </returns>
    public static GroupError? Epoch(ConsumerMember member, int epoch, PartitionsByTopic? owned)
    {
        // A fenced member rejoins with epoch 0, whatever its epoch was.
        if (epoch == 0 || epoch == member.Epoch) return null;
        if (epoch < member.Epoch && epoch == member.PreviousEpoch && owned is not null && member.Assigned.Covers(owned)) return null;
        string relation = epoch > member.Epoch ? "greater" : "smaller";
        return new GroupError(
            ErrorCode.FencedMemberEpoch,
            $"The consumer group member has a {relation} member epoch ({epoch}) than the one known by the group coordinator "
            + $"({member.Epoch}). The member must abandon all its partitions and rejoin.");
    }

    /// <returns>UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID; null when the instance belongs to the member.</returns>
    public static GroupError? Instance(ConsumerMember? current, string memberId, string instanceId)
    {
        if (current is null) return new GroupError(ErrorCode.UnknownMemberId, $"Instance id {instanceId} is unknown.");
        return current.MemberId == memberId ? null
            : new GroupError(
                ErrorCode.FencedInstanceId,
                $"Static member {memberId} with instance id {instanceId} was fenced by member {current.MemberId}.");
    }

    /// <returns>GROUP_MAX_SIZE_REACHED when there is no room for another member; null otherwise.</returns>
    public static GroupError? MaxSize(ConsumerGroupContext context, ConsumerGroup group, string memberId, string? instanceId)
    {
        int most = context.Table.Settings.ConsumerMaxSize;
        if (group.Members.Count < most || group.StaticMember(instanceId) is not null || group.Member(memberId) is not null) return null;
        return new GroupError(ErrorCode.GroupMaxSizeReached, $"The consumer group has reached its maximum capacity of {most} members.");
    }

    public static GroupError UnknownMember(string groupId, string memberId) =>
        new(ErrorCode.UnknownMemberId, $"Member {memberId} is not a member of group {groupId}.");

    private static GroupError Invalid(string message) => new(ErrorCode.InvalidRequest, message);

    private static bool IsBlank(string? text) => text is not null && text.Trim().Length == 0;
}
