using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>Handles JoinGroup for a classic group.</summary>
internal static class ClassicJoin
{
    /// <summary>
    /// From this version on, a new member first gets a member id and then joins with it, so that retries leave no orphaned members
    /// (KIP-394).
    /// </summary>
    private const short FirstVersionWithRequiredMemberId = 4;

    /// <summary>From this version on, the protocol name is nullable.</summary>
    private const short FirstVersionWithNullProtocol = 7;

    /// <summary>From this version on, a returning static leader gets SkipAssignment in the response (KIP-814).</summary>
    private const short FirstVersionWithSkippedAssignment = 9;

    /// <summary>The timeout of a new member, which cannot send heartbeats yet. It applies instead of the session timeout.</summary>
    private const int NewMemberTimeoutMs = 5 * 60 * 1000;

    public static void Handle(
        ClassicGroup group, ShardStep step, GroupClient client, JoinGroupRequest request, Reply<JoinGroupResponse> reply)
    {
        var join = new ClassicMember.JoinWait(reply, client.ApiVersion);
        string memberId = request.MemberId;
        if (!HasRoomFor(group, memberId))
        {
            if (group.Members.TryFind(memberId, out ClassicMember? surplus)) group.Rebalance.Remove(step, surplus);
            group.Members.RemovePending(memberId);
            Refuse(step, join, "", ErrorCode.GroupMaxSizeReached);
            group.Rebalance.CompleteIfAllJoined(step);
            return;
        }

        if (!AreProtocolsSupported(group, request))
        {
            Refuse(step, join, memberId, ErrorCode.InconsistentGroupProtocol);
            return;
        }

        if (memberId.Length == 0) JoinNew(group, step, client, request, join);
        else JoinKnown(group, step, client, request, join);
    }

    /// <summary>A JoinGroup error response.</summary>
    public static JoinGroupResponse ErrorResponse(short apiVersion, string memberId, ErrorCode error) => new()
    {
        ErrorCode = error,
        MemberId = memberId,
        ProtocolName = apiVersion < FirstVersionWithNullProtocol ? "" : null,
    };

    /// <summary>The JoinGroup response for a member of the current generation. The leader's response lists all members.</summary>
    public static JoinGroupResponse Joined(ClassicGroup group, ClassicMember member, short apiVersion) => new()
    {
        GenerationId = group.Generation,
        ProtocolType = group.Type,
        ProtocolName = group.ProtocolName ?? (apiVersion < FirstVersionWithNullProtocol ? "" : null),
        Leader = group.Members.LeaderId ?? "",
        MemberId = member.MemberId,
        Members = group.Members.IsLeader(member.MemberId) ? MembersForLeader(group) : [],
    };

    private static void JoinNew(
        ClassicGroup group, ShardStep step, GroupClient client, JoinGroupRequest request, ClassicMember.JoinWait join)
    {
        string memberId = $"{request.GroupInstanceId ?? client.ClientId}-{MemberIds.Hyphenated(group.Table.NewId())}";
        if (request.GroupInstanceId is null && client.ApiVersion >= FirstVersionWithRequiredMemberId)
        {
            group.Rebalance.AddPendingMember(step, memberId, request.SessionTimeoutMs);
            Refuse(step, join, memberId, ErrorCode.MemberIdRequired);
        }
        else if (request.GroupInstanceId is not null && group.Members.OfInstance(request.GroupInstanceId) is { } old)
        {
            ReplaceStaticMember(group, step, old, memberId, request, join);
        }
        else
        {
            Add(group, step, client, memberId, request, join);
        }
    }

    private static void JoinKnown(
        ClassicGroup group, ShardStep step, GroupClient client, JoinGroupRequest request, ClassicMember.JoinWait join)
    {
        string memberId = request.MemberId;
        if (group.Members.IsPending(memberId))
        {
            // Only dynamic members get MEMBER_ID_REQUIRED, so only they can be pending.
            if (request.GroupInstanceId is null) Add(group, step, client, memberId, request, join);
            else Refuse(step, join, memberId, ErrorCode.UnknownMemberId);
            return;
        }

        ErrorCode error = group.CheckMember(memberId, request.GroupInstanceId);
        if (error != ErrorCode.None || !group.Members.TryFind(memberId, out ClassicMember? member))
        {
            Refuse(step, join, memberId, error);
            return;
        }

        bool isSame = member.Protocols.SequenceEqual(ProtocolsOf(request));
        bool isUpToDate = group.State switch
        {
            // The member may have missed the response to its first JoinGroup.
            ClassicGroupState.CompletingRebalance => isSame,

            // A leader that rejoins always triggers a rebalance: the change that it saw need not show in its metadata.
            ClassicGroupState.Stable => isSame && !group.Members.IsLeader(memberId),
            _ => false,
        };
        if (isUpToDate)
        {
            step.Respond(join.Reply, Joined(group, member, join.ApiVersion));
            return;
        }

        Supersede(step, group, member);
        member.RebalanceTimeoutMs = RebalanceTimeoutMs(request, join.ApiVersion);
        member.SessionTimeoutMs = request.SessionTimeoutMs;
        group.Members.SetProtocols(member, ProtocolsOf(request));
        group.Members.Await(member, join);
        group.Rebalance.PrepareOrComplete(step, ReasonOf($"member {memberId} rejoined", request));
    }

    private static void Add(
        ClassicGroup group, ShardStep step, GroupClient client, string memberId, JoinGroupRequest request, ClassicMember.JoinWait join)
    {
        var member = new ClassicMember(memberId, request.GroupInstanceId, client.ClientId, client.ClientHost)
        {
            IsNew = true,
            RebalanceTimeoutMs = RebalanceTimeoutMs(request, join.ApiVersion),
            SessionTimeoutMs = request.SessionTimeoutMs,
            Protocols = ProtocolsOf(request),
        };
        if (group.Members.Count == 0) group.Type = request.ProtocolType;
        group.Members.Add(member);
        group.Members.Await(member, join);
        group.Rebalance.RenewSession(step, member, NewMemberTimeoutMs);
        group.Rebalance.ExtendInitialDelay();
        group.Rebalance.PrepareOrComplete(step, ReasonOf($"adding new member {memberId}", request));
    }

    /// <summary>A static member has started again: it gets a new id, and the old one is fenced (KIP-345).</summary>
    private static void ReplaceStaticMember(
        ClassicGroup group, ShardStep step, ClassicMember old, string memberId, JoinGroupRequest request, ClassicMember.JoinWait join)
    {
        group.Rebalance.FailPendingRequests(step, old, ErrorCode.FencedInstanceId, ErrorCode.FencedInstanceId);
        group.Rebalance.SyncArrived(old.MemberId);
        var successor = new ClassicMember(memberId, old.InstanceId, old.ClientId, old.ClientHost)
        {
            Assignment = old.Assignment,
            RebalanceTimeoutMs = RebalanceTimeoutMs(request, join.ApiVersion),
            SessionTimeoutMs = request.SessionTimeoutMs,
            Protocols = ProtocolsOf(request),
        };
        if (group.State == ClassicGroupState.Stable && group.Members.SelectProtocolWith(old, successor) == group.ProtocolName)
        {
            // No rebalance is needed: the member keeps its predecessor's assignment.
            group.WriteReplaced(step, old, successor);
            group.Rebalance.RenewSession(step, successor);
            step.Respond(join.Reply, ReplacementResponse(group, old, successor, join.ApiVersion));
            return;
        }

        group.Members.Replace(old, successor);
        group.Rebalance.RenewSession(step, successor);
        group.Members.Await(successor, join);
        group.Rebalance.PrepareOrComplete(step, ReasonOf($"static member {old.InstanceId} rejoined as {memberId}", request));
    }

    private static string ReasonOf(string what, JoinGroupRequest request) =>
        string.IsNullOrEmpty(request.Reason) ? what : $"{what}; client reason: {request.Reason}";

    private static JoinGroupResponse ReplacementResponse(ClassicGroup group, ClassicMember old, ClassicMember successor, short apiVersion)
    {
        bool wasLeader = group.Members.IsLeader(old.MemberId);
        bool skips = apiVersion >= FirstVersionWithSkippedAssignment;
        return new JoinGroupResponse
        {
            GenerationId = group.Generation,
            ProtocolType = group.Type,
            ProtocolName = group.ProtocolName,

            // Before KIP-814, the only way to keep a leader from computing a new assignment is to name another member as leader.
            Leader = wasLeader && skips ? successor.MemberId : group.Members.LeaderId ?? "",
            SkipAssignment = wasLeader && skips,
            MemberId = successor.MemberId,
            Members = wasLeader && skips ? MembersForLeader(group, old, successor) : [],
        };
    }

    /// <summary>The member has sent another JoinGroup, so the earlier one is completed with an error.</summary>
    private static void Supersede(ShardStep step, ClassicGroup group, ClassicMember member)
    {
        if (member.Join is not { } earlier) return;
        group.Members.Await(member, null);
        Refuse(step, earlier, member.MemberId, ErrorCode.RebalanceInProgress);
    }

    /// <summary>
    /// During the join phase only the members that have rejoined count. When the maximum size is lowered, the last to rejoin are rejected.
    /// </summary>
    private static bool HasRoomFor(ClassicGroup group, string memberId)
    {
        int maxSize = group.Table.Settings.MaxSize;
        bool isMember = group.Members.TryFind(memberId, out ClassicMember? member);
        return group.State switch
        {
            ClassicGroupState.Empty => true,
            ClassicGroupState.PreparingRebalance => member?.Join is not null || group.Members.JoinedCount < maxSize,
            _ => isMember || group.Members.Count < maxSize,
        };
    }

    private static bool AreProtocolsSupported(ClassicGroup group, JoinGroupRequest request)
    {
        if (request.Protocols.Length == 0 || request.ProtocolType.Length == 0) return false;
        return group.IsEmpty
            || (group.Type == request.ProtocolType && group.Members.AllOfferOneOf(request.Protocols.Select(protocol => protocol.Name)));
    }

    private static void Refuse(ShardStep step, ClassicMember.JoinWait join, string memberId, ErrorCode error) =>
        step.Respond(join.Reply, ErrorResponse(join.ApiVersion, memberId, error));

    /// <summary>Version 0 uses the session timeout as the rebalance timeout.</summary>
    private static int RebalanceTimeoutMs(JoinGroupRequest request, short apiVersion) =>
        apiVersion == 0 ? request.SessionTimeoutMs : request.RebalanceTimeoutMs;

    private static ClassicProtocol[] ProtocolsOf(JoinGroupRequest request) =>
        request.Protocols.ToArray(protocol => new ClassicProtocol(protocol.Name, protocol.Metadata.ToArray()));

    private static JoinGroupResponse.JoinGroupResponseMember[] MembersForLeader(
        ClassicGroup group, ClassicMember? old = null, ClassicMember? successor = null) =>
        group.Members.All.Select(member => member == old ? successor ?? member : member)
        .ToArray(member => new JoinGroupResponse.JoinGroupResponseMember
        {
            MemberId = member.MemberId,
            GroupInstanceId = member.InstanceId,
            Metadata = member.MetadataFor(group.ProtocolName),
        });
}
