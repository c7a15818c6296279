using KafkaCompatBroker.Coordinators.Groups.Classic;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>The result of a streams group heartbeat: the response, and the topics that the caller must create.</summary>
/// <param name="MissingTopics">Topics without which the application cannot run, to be created for the member.</param>
public sealed record StreamsHeartbeatResult(
    StreamsGroupHeartbeatResponse Response, IReadOnlyList<CreateTopicsRequest.CreatableTopic> MissingTopics);

/// <summary>
/// Handles StreamsGroupHeartbeat, with which a member joins with its topology, renews its session, reports its tasks or leaves (KIP-1071).
/// </summary>
internal static class StreamsHeartbeat
{
    public static void Run(
        StreamsGroups context, ShardStep step, GroupClient client, StreamsGroupHeartbeatRequest request,
        Reply<StreamsHeartbeatResult> reply)
    {
        StreamsHeartbeatResult? response = null;
        GroupError? error = StreamsChecks.Request(request);
        if (error is null)
        {
            error = request.MemberEpoch < 0
                ? TryLeave(context, step, request, out response) : TryHeartbeat(context, step, client, request, out response);
        }

        step.Respond(reply, response ?? new StreamsHeartbeatResult(
            new StreamsGroupHeartbeatResponse { ErrorCode = error!.Code, ErrorMessage = error.Message }, []));
    }

    private static GroupError? TryHeartbeat(
        StreamsGroups context, ShardStep step, GroupClient client, StreamsGroupHeartbeatRequest request,
        out StreamsHeartbeatResult? response)
    {
        response = null;
        List<CoordinatorRecord> records = [];
        if (TryFindGroup(context, request, records, out StreamsGroup group) is { } refused) return refused;
        StreamsTasks? owned = Owned(request);
        if (TryFindMember(group, request, owned, records, out StreamsMember before) is { } unknown) return unknown;

        StreamsUpdate update = new(context, step, group, records, before, Updated(before, client, request));
        update.WriteMember();
        if (update.TryTakeTopology(request.Topology) is { } invalid) return invalid;
        if (owned is not null && update.Resolved.IsReady && StreamsChecks.Tasks(update.Resolved, owned) is { } wrong) return wrong;
        update.UpdateEpoch();
        update.TakeOffsets(request);
        (int targetEpoch, StreamsTasks target) = update.UpdateTarget();
        if (update.Reconcile(targetEpoch, target, owned) is { } fenced) return fenced;

        context.RenewSession(step, group.GroupId, update.After.MemberId);
        foreach (CoordinatorRecord record in records) step.Write(record);
        if (request.ShutdownApplication) group.SoftState.ShutdownRequester = update.After.MemberId;
        response = StreamsResponseBuilder.Of(update, client, request, owned, step.NowMs);
        return null;
    }

    /// <summary>Finds the group. A joining member creates a new one, which may replace an empty classic group.</summary>
    private static GroupError? TryFindGroup(
        StreamsGroups context, StreamsGroupHeartbeatRequest request, List<CoordinatorRecord> records, out StreamsGroup group)
    {
        context.Table.TryFind(request.GroupId, out Group? found);
        group = found as StreamsGroup ?? new StreamsGroup(context, request.GroupId);
        if (found is null && request.MemberEpoch != 0)
        {
            return new GroupError(ErrorCode.GroupIdNotFound, $"Streams group {request.GroupId} not found.");
        }

        if (found is ClassicGroup { Members.Count: 0 } && request.MemberEpoch == 0)
        {
            records.Add(CoordinatorRecord.Tombstone(new GroupMetadataKey { Group = request.GroupId }));
        }
        else if (found is not (null or StreamsGroup))
        {
            return GroupError.NotFound(context.Table, request.GroupId, StreamsGroup.Type);
        }

        return group.CheckRoom(request.MemberId, request.InstanceId, context.Table.Settings.StreamsMaxSize);
    }

    /// <summary>Finds the member, creates a new one, or replaces a static member that has left temporarily.</summary>
    private static GroupError? TryFindMember(
        StreamsGroup group, StreamsGroupHeartbeatRequest request, StreamsTasks? owned, List<CoordinatorRecord> records,
        out StreamsMember member)
    {
        string memberId = request.MemberId;
        if (request.MemberEpoch != 0)
        {
            return group.TryIdentify(memberId, request.InstanceId, out member) ?? StreamsChecks.Epoch(member, request.MemberEpoch, owned);
        }

        StreamsMember? current = group.StaticMember(request.InstanceId);
        member = current ?? group.Member(memberId) ?? new StreamsMember(memberId);
        if (current is null) return null;
        if (current.Epoch != GroupMember.StaticLeaveEpoch)
        {
            // The same member joins again when the response to its join was lost.
            return current.MemberId == memberId ? null : GroupError.UnreleasedInstance(memberId, current);
        }

        // The new member has everything that the old one had, but no epoch.
        member = current with { MemberId = memberId, Epoch = 0, PreviousEpoch = 0 };
        StreamsRecords.WriteMemberTombstones(records, group.GroupId, current.MemberId);
        records.Add(StreamsRecords.Member(group.GroupId, member));
        records.Add(StreamsRecords.Target(group.GroupId, memberId, group.TargetOf(current)));
        records.Add(StreamsRecords.Assignment(group.GroupId, member));
        return null;
    }

    private static StreamsMember Updated(StreamsMember before, GroupClient client, StreamsGroupHeartbeatRequest request) => before with
    {
        InstanceId = request.InstanceId ?? before.InstanceId,
        RackId = request.RackId ?? before.RackId,
        RebalanceTimeoutMs = request.RebalanceTimeoutMs != -1 ? request.RebalanceTimeoutMs : before.RebalanceTimeoutMs,
        TopologyEpoch = request.Topology?.Epoch ?? before.TopologyEpoch,
        ProcessId = request.ProcessId ?? before.ProcessId,
        // A member that rejoins may no longer have an endpoint.
        Endpoint = request.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port)
            : request.MemberEpoch == 0 ? null : before.Endpoint,
        Tags = request.ClientTags is null ? before.Tags : ClientTags.Of(request.ClientTags.Select(static tag => (tag.Key, tag.Value))),
        ClientId = client.ClientId,
        ClientHost = client.ClientHost,
    };

    private static StreamsTasks? Owned(StreamsGroupHeartbeatRequest request) =>
        request is { ActiveTasks: { } active, StandbyTasks: { } standby, WarmupTasks: { } warmup }
            ? new StreamsTasks(Tasks(active), Tasks(standby), Tasks(warmup)) : null;

    private static TaskSet Tasks(StreamsGroupHeartbeatRequest.TaskIds[] tasks) => TaskSet.Of(tasks.SelectMany(static part =>
        part.Partitions.Select(partition => new AssignedTask(part.SubtopologyId, partition))));

    private static GroupError? TryLeave(
        StreamsGroups context, ShardStep step, StreamsGroupHeartbeatRequest request, out StreamsHeartbeatResult? response)
    {
        response = null;
        if (context.Find(request.GroupId) is not { } group)
        {
            return GroupError.NotFound(context.Table, request.GroupId, StreamsGroup.Type);
        }

        if (group.TryIdentify(request.MemberId, request.InstanceId, out StreamsMember member) is { } unknown) return unknown;

        if (request.ShutdownApplication) group.SoftState.ShutdownRequester = member.MemberId;
        if (request.MemberEpoch == GroupMember.StaticLeaveEpoch)
        {
            // The member keeps its tasks until its session expires. Its replacement may have any epoch, so the assignment epochs are reset.
            step.Write(StreamsRecords.Assignment(group.GroupId, member with
            {
                Epoch = GroupMember.StaticLeaveEpoch,
                Assigned = member.Assigned with { Active = member.Assigned.Active.At(0) },
                PendingRevocation = StreamsTasks.None,
            }));
        }
        else
        {
            context.Remove(step, group, member);
        }

        response = new StreamsHeartbeatResult(
            new StreamsGroupHeartbeatResponse { MemberId = member.MemberId, MemberEpoch = request.MemberEpoch, Status = [] }, []);
        return null;
    }
}
