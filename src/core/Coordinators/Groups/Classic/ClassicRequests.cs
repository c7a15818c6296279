using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>Entry point for the requests of the classic protocol: validates them, and finds or creates the group.</summary>
internal sealed class ClassicRequests(GroupTable table, ConsumerGroupContext consumers)
{
    /// <summary>From this version on, SyncGroup carries the protocol type and name (KIP-559).</summary>
    private const short FirstSyncVersionWithProtocol = 5;

    /// <summary>From this version on several members leave at once (KIP-345).</summary>
    private const short FirstLeaveVersionWithBatch = 3;

    public void Apply(string groupId, GroupMetadataValue? value)
    {
        if (value is null)
        {
            // When a group changes its protocol, a group of another type already has the id.
            if (!table.TryFind(groupId, out Group? deleted) || deleted is not ClassicGroup old) return;
            old.Forget();
            table.Remove(groupId);
        }
        else if (table.TryFind(groupId, out Group? group) && group is ClassicGroup classic)
        {
            classic.Apply(value);
        }
        else
        {
            var added = new ClassicGroup(table, groupId);
            added.Restore(value);
            table.Put(added);
        }
    }

    public void Join(ShardStep step, GroupClient client, JoinGroupRequest request, Reply<JoinGroupResponse> reply)
    {
        GroupSettings settings = table.Settings;
        ErrorCode error = request.GroupId.Length == 0 ? ErrorCode.InvalidGroupId
            : request.SessionTimeoutMs < settings.MinSessionTimeoutMs || request.SessionTimeoutMs > settings.MaxSessionTimeoutMs
            ? ErrorCode.InvalidSessionTimeout
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            step.Respond(reply, ClassicJoin.ErrorResponse(client.ApiVersion, "", error));
        }
        else if (table.TryFind(request.GroupId, out Group? group) && group is ClassicGroup classic)
        {
            ClassicJoin.Handle(classic, step, client, request, reply);
        }
        else if (group is ConsumerGroup { IsEmpty: false } consumer)
        {
            ClassicMemberJoin.Run(consumers, step, consumer, client, request, reply);
        }
        else if (group is not (null or { Kind: GroupKind.Consumer or GroupKind.Streams, IsEmpty: true }))
        {
            step.Respond(reply, new JoinGroupResponse { ErrorCode = ErrorCode.InconsistentGroupProtocol });
        }
        else if (request.MemberId.Length > 0)
        {
            step.Respond(reply, ClassicJoin.ErrorResponse(client.ApiVersion, request.MemberId, ErrorCode.UnknownMemberId));
        }
        else if (request.Protocols.Length == 0 || request.ProtocolType.Length == 0)
        {
            // Unlike Kafka, this does not create the group.
            step.Respond(reply, ClassicJoin.ErrorResponse(client.ApiVersion, "", ErrorCode.InconsistentGroupProtocol));
        }
        else
        {
            JoinNewGroup(step, client, request, reply, group);
        }
    }

    public void Sync(ShardStep step, GroupClient client, SyncGroupRequest request, Reply<SyncGroupResponse> reply)
    {
        bool lacksProtocol = client.ApiVersion >= FirstSyncVersionWithProtocol
            && (request.ProtocolType is null || request.ProtocolName is null);
        if (lacksProtocol) step.Respond(reply, new SyncGroupResponse { ErrorCode = ErrorCode.InconsistentGroupProtocol });
        else if (request.GroupId.Length == 0) step.Respond(reply, new SyncGroupResponse { ErrorCode = ErrorCode.InvalidGroupId });
        else if (table.TryFind(request.GroupId, out Group? group)) group.SyncGroup(step, client, request, reply);
        else step.Respond(reply, new SyncGroupResponse { ErrorCode = ErrorCode.UnknownMemberId });
    }

    public void Heartbeat(ShardStep step, GroupClient client, HeartbeatRequest request, Reply<HeartbeatResponse> reply)
    {
        if (request.GroupId.Length == 0) step.Respond(reply, new HeartbeatResponse { ErrorCode = ErrorCode.InvalidGroupId });
        else if (table.TryFind(request.GroupId, out Group? group)) group.Heartbeat(step, client, request, reply);
        else step.Respond(reply, new HeartbeatResponse { ErrorCode = ErrorCode.UnknownMemberId });
    }

    public void Leave(ShardStep step, GroupClient client, LeaveGroupRequest request, Reply<LeaveGroupResponse> reply)
    {
        if (client.ApiVersion < FirstLeaveVersionWithBatch)
        {
            request.Members = [new LeaveGroupRequest.MemberIdentity { MemberId = request.MemberId }];
        }

        if (request.GroupId.Length == 0)
        {
            step.Respond(reply, new LeaveGroupResponse { ErrorCode = ErrorCode.InvalidGroupId });
            return;
        }

        if (table.TryFind(request.GroupId, out Group? group)) group.LeaveGroup(step, client, request, reply);
        else step.Respond(reply, new LeaveGroupResponse { Members = request.Members.ToArray(Unknown) });

        // Old versions have a single member, whose error becomes the top-level error.
        bool isSingle = client.ApiVersion < FirstLeaveVersionWithBatch && reply.Response is { Members.Length: 1 };
        if (isSingle && reply.Response is { } response)
        {
            response.ErrorCode = response.Members[0].ErrorCode;
            response.Members = [];
        }
    }

    private static LeaveGroupResponse.MemberResponse Unknown(LeaveGroupRequest.MemberIdentity member) =>
        new() { MemberId = member.MemberId, GroupInstanceId = member.GroupInstanceId, ErrorCode = ErrorCode.UnknownMemberId };

    /// <summary>
    /// The group is added to the table at once, because it holds state that is not in the log. Its first record persists its existence.
    /// </summary>
    private void JoinNewGroup(
        ShardStep step, GroupClient client, JoinGroupRequest request, Reply<JoinGroupResponse> reply, Group? emptyGroup)
    {
        emptyGroup?.WriteTombstones(step);
        emptyGroup?.Unload(step, ErrorCode.GroupIdNotFound);
        var group = new ClassicGroup(table, request.GroupId);
        table.Put(group);
        group.WriteCreated(step);
        ClassicJoin.Handle(group, step, client, request, reply);
    }
}
