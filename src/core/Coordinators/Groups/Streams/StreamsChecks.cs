using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// Validates a StreamsGroupHeartbeat. The error messages are Kafka's, because clients print them and users search for them.
/// </summary>
internal static class StreamsChecks
{
    /// <summary>Validates the request without looking at the group.</summary>
    /// <returns>INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY; null otherwise.</returns>
    public static GroupError? Request(StreamsGroupHeartbeatRequest request)
    {
        StreamsGroupHeartbeatRequest.Subtopology[] parts = request.Topology?.Subtopologies ?? [];
        if (Array.Exists(parts, static part => part.SourceTopicRegex.Length > 0))
        {
            return Invalid("Regular expressions for source topics are not supported yet.");
        }

        if (IsBlank(request.MemberId)) return Invalid("MemberId can't be empty.");
        if (IsBlank(request.GroupId)) return Invalid("GroupId can't be empty.");
        if (IsBlank(request.InstanceId)) return Invalid("InstanceId can't be empty.");
        if (IsBlank(request.RackId)) return Invalid("RackId can't be empty.");
        GroupError? error = request.MemberEpoch switch
        {
            0 => Joining(request, parts),
            GroupMember.StaticLeaveEpoch when request.InstanceId is null => Invalid("InstanceId can't be null."),
            < GroupMember.StaticLeaveEpoch =>
                Invalid($"MemberEpoch is {request.MemberEpoch}, but must be greater than or equal to -2."),
            _ => null,
        };
        if (error is not null) return error;
        int roles = Count(request.ActiveTasks) + Count(request.StandbyTasks) + Count(request.WarmupTasks);
        if (roles is 1 or 2) return Invalid("If one task-type is non-null, all must be non-null.");
        return request.MemberEpoch != 0 && request.Topology is not null
            ? Invalid("Topology can only be provided when (re-)joining.") : null;
    }

    /// <returns>
    /// FENCED_MEMBER_EPOCH when the epoch is not the member's, unless the member may have missed the last response; null otherwise.
    /// </returns>
    public static GroupError? Epoch(StreamsMember member, int epoch, StreamsTasks? owned)
    {
        // A fenced member rejoins with epoch 0, whatever its epoch was.
        if (epoch == 0 || epoch == member.Epoch) return null;
        if (epoch < member.Epoch && epoch == member.PreviousEpoch && owned is not null && member.Assigned.HasAllOf(owned)) return null;
        return GroupError.FencedEpoch(StreamsGroup.Type, member, epoch);
    }

    /// <returns>INVALID_REQUEST when the member reports tasks that do not exist; null otherwise.</returns>
    public static GroupError? Tasks(ResolvedTopology topology, StreamsTasks owned)
    {
        foreach (AssignedTask task in owned.Active.All.Concat(owned.Standby.All).Concat(owned.Warmup.All))
        {
            if (!topology.Parts.TryGetValue(task.Subtopology, out ResolvedSubtopology? part))
            {
                return Invalid($"Subtopology {task.Subtopology} does not exist in the topology.");
            }

            if (task.Partition < 0 || task.Partition >= part.TaskCount)
            {
                return Invalid($"Task {task.Partition} for subtopology {task.Subtopology} is invalid. Number of tasks for this "
                    + $"subtopology: {part.TaskCount}");
            }
        }

        return null;
    }

    private static GroupError? Joining(StreamsGroupHeartbeatRequest request, StreamsGroupHeartbeatRequest.Subtopology[] parts)
    {
        if (request.RebalanceTimeoutMs == -1) return Invalid("RebalanceTimeoutMs must be provided in first request.");
        if (request.ActiveTasks is not { Length: 0 }) return Invalid("ActiveTasks must be empty when (re-)joining.");
        if (request.StandbyTasks is not { Length: 0 }) return Invalid("StandbyTasks must be empty when (re-)joining.");
        if (request.WarmupTasks is not { Length: 0 }) return Invalid("WarmupTasks must be empty when (re-)joining.");
        if (request.Topology is null) return Invalid("Topology must be non-null when (re-)joining.");
        if (parts.SelectMany(static part => part.StateChangelogTopics)
            .FirstOrDefault(static topic => topic.Partitions != 0) is { } counted)
        {
            return new GroupError(
                ErrorCode.StreamsInvalidTopology,
                $"Changelog topic {counted.Name} must have an undefined partition count, but it is set to {counted.Partitions}.");
        }

        return Array.Exists(parts, static part => !HasItsCopartitions(part))
            ? new GroupError(ErrorCode.StreamsInvalidTopology, "A copartition group names a topic that its subtopology does not read.")
            : null;
    }

    private static bool HasItsCopartitions(StreamsGroupHeartbeatRequest.Subtopology part) =>
        Array.TrueForAll(part.CopartitionGroups, group =>
            Array.TrueForAll(group.SourceTopics, index => index >= 0 && index < part.SourceTopics.Length)
            && Array.TrueForAll(group.RepartitionSourceTopics, index => index >= 0 && index < part.RepartitionSourceTopics.Length));

    private static int Count(StreamsGroupHeartbeatRequest.TaskIds[]? tasks) => tasks is null ? 0 : 1;

    private static GroupError Invalid(string message) => new(ErrorCode.InvalidRequest, message);

    private static bool IsBlank(string? text) => text is not null && text.Trim().Length == 0;
}
