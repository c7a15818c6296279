using KafkaCompatBroker.Coordinators.Groups.Assignors;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Handles SyncGroup, Heartbeat and LeaveGroup for classic-protocol members of a consumer group. The member epoch serves as the generation
/// id.
/// </summary>
internal static class ClassicMemberRequests
{
    /// <summary>Gives a member its assignment in the form of the classic protocol.</summary>
    public static void Sync(
        ConsumerGroupContext context, ShardStep step, ConsumerGroup group, SyncGroupRequest request, Reply<SyncGroupResponse> reply)
    {
        ErrorCode error = FindClassic(group, request.MemberId, request.GroupInstanceId, out ConsumerMember? member);
        if (error == ErrorCode.None && member!.Epoch != request.GenerationId) error = ErrorCode.IllegalGeneration;

        // A member that is behind may name the protocol that it was given before a downgrade and a second upgrade.
        if (error == ErrorCode.None && group.TargetEpoch > member!.Epoch
            && (member.State != MemberState.UnrevokedPartitions || !Fits(member, request)))
        {
            context.Timers.AwaitJoin(group.GroupId, member.MemberId, step.NowMs + member.RebalanceTimeoutMs);
            error = ErrorCode.RebalanceInProgress;
        }

        if (error == ErrorCode.None && !Fits(member!, request)) error = ErrorCode.InconsistentGroupProtocol;
        if (error != ErrorCode.None)
        {
            step.Respond(reply, new SyncGroupResponse { ErrorCode = error });
            return;
        }

        context.Timers.CancelSync(group.GroupId, member!.MemberId);
        context.Timers.RenewSession(group.GroupId, member.MemberId, step.NowMs + context.SessionTimeoutMs(group.GroupId, member));
        PartitionsByTopic assigned = PartitionsByTopic.Of(
            member.Assigned.All.Select(static partition => (partition.Topic, partition.Partition)));
        step.Respond(reply, new SyncGroupResponse
        {
            ProtocolType = request.ProtocolType,
            ProtocolName = request.ProtocolName,
            Assignment = ConsumerProtocol.WriteAssignment(
                assigned, ConsumerProtocol.VersionOf(member.Classic!.Protocols[0].Metadata), context.Table.Image),
        });
    }

    /// <summary>
    /// Renews the session and updates the target assignment. Returns REBALANCE_IN_PROGRESS when the member must rejoin to be reconciled.
    /// </summary>
    public static void Heartbeat(
        ConsumerGroupContext context, ShardStep step, ConsumerGroup group, HeartbeatRequest request, Reply<HeartbeatResponse> reply)
    {
        ErrorCode error = FindClassic(group, request.MemberId, request.GroupInstanceId, out ConsumerMember? member);
        if (error == ErrorCode.None && member!.Epoch != request.GenerationId) error = ErrorCode.IllegalGeneration;
        if (error == ErrorCode.None)
        {
            context.Timers.RenewSession(group.GroupId, member!.MemberId, step.NowMs + context.SessionTimeoutMs(group.GroupId, member));

            // The group may have only classic members. They have no leader, so nothing else would notice that an assignment is due.
            MemberUpdate update = new(context, step, group, [], member, member);
            update.UpdateEpoch(mustBump: false);
            int targetEpoch = TargetAssignment.Update(update).Epoch;
            update.Commit();
            bool mustJoin = member.Epoch < targetEpoch || member.State == MemberState.UnrevokedPartitions ||
                (member.State == MemberState.UnreleasedPartitions && !WaitsForOthers(group, member));
            if (mustJoin)
            {
                context.Timers.AwaitJoin(group.GroupId, member.MemberId, step.NowMs + member.RebalanceTimeoutMs);
                error = ErrorCode.RebalanceInProgress;
            }
        }

        step.Respond(reply, new HeartbeatResponse { ErrorCode = error });
    }

    /// <summary>
    /// Removes members in one change of the group. They may use either protocol, because the admin client removes members this way.
    /// </summary>
    public static void Leave(
        ConsumerGroupContext context, ShardStep step, ConsumerGroup group, LeaveGroupRequest request, Reply<LeaveGroupResponse> reply)
    {
        Dictionary<string, ConsumerMember> leaving = new(StringComparer.Ordinal);
        List<LeaveGroupResponse.MemberResponse> responses = [];
        foreach (LeaveGroupRequest.MemberIdentity identity in request.Members)
        {
            // A static member may be identified by its instance id alone.
            string? memberId = identity.MemberId.Length == 0 ? group.StaticMember(identity.GroupInstanceId)?.MemberId : identity.MemberId;
            ErrorCode error = Find(group, memberId ?? identity.MemberId, identity.GroupInstanceId, out ConsumerMember? member);
            if (error == ErrorCode.None) leaving.TryAdd(member!.MemberId, member);
            responses.Add(new() { MemberId = identity.MemberId, GroupInstanceId = identity.GroupInstanceId, ErrorCode = error });
        }

        MemberRemoval.Fence(context, step, group, leaving.Values);
        step.Respond(reply, new LeaveGroupResponse { Members = [.. responses] });
    }

    private static ErrorCode Find(ConsumerGroup group, string memberId, string? instanceId, out ConsumerMember? member)
    {
        member = instanceId is null ? group.Member(memberId) : group.StaticMember(instanceId);
        if (member is null) return ErrorCode.UnknownMemberId;
        if (member.MemberId != memberId) return ErrorCode.FencedInstanceId;
        return ErrorCode.None;
    }

    private static ErrorCode FindClassic(ConsumerGroup group, string memberId, string? instanceId, out ConsumerMember? member)
    {
        ErrorCode error = Find(group, memberId, instanceId, out member);
        return error == ErrorCode.None && !member!.IsClassic ? ErrorCode.UnknownMemberId : error;
    }

    private static bool Fits(ConsumerMember member, SyncGroupRequest request) =>
        request.ProtocolType is null or ConsumerProtocol.Type
            && (request.ProtocolName is null || request.ProtocolName == member.Classic!.Protocols[0].Name);

    private static bool WaitsForOthers(ConsumerGroup group, ConsumerMember member) => group.TargetOf(member.MemberId).Topics.Any(topic =>
        topic.Partitions.Any(partition => !member.Assigned.Contains(topic.Topic, partition) && !group.IsFree(topic.Topic, partition)));
}
