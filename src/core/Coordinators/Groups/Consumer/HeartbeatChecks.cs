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
        if ((version >= FirstVersionWithClientIds || epoch is > 0 or GroupMember.LeavingEpoch) && IsBlank(request.MemberId))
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
            case GroupMember.StaticLeaveEpoch when request.InstanceId is null:
                return Invalid("InstanceId can't be null.");
            case < GroupMember.StaticLeaveEpoch:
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
        return GroupError.FencedEpoch(ConsumerProtocol.Type, member, epoch);
    }

    private static GroupError Invalid(string message) => new(ErrorCode.InvalidRequest, message);

    private static bool IsBlank(string? text) => text is not null && text.Trim().Length == 0;
}
