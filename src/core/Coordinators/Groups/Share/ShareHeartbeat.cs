using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>
/// Handles ShareGroupHeartbeat, with which a member joins, renews its session, changes its subscription or leaves (KIP-932). A member gets
/// its target assignment at once, because partitions are shared and need not be revoked first.
/// </summary>
internal static class ShareHeartbeat
{
    public static void Run(
        ShareGroups context, ShardStep step, GroupClient client, ShareGroupHeartbeatRequest request,
        Reply<ShareGroupHeartbeatResponse> reply)
    {
        ShareGroupHeartbeatResponse? response = null;
        GroupError? error = Check(request);
        if (error is null)
        {
            error = request.MemberEpoch == GroupMember.LeavingEpoch
                ? TryLeave(context, step, request, out response) : TryHeartbeat(context, step, client, request, out response);
        }

        step.Respond(reply, response ?? new ShareGroupHeartbeatResponse
        {
            ErrorCode = error!.Code,
            ErrorMessage = error.Message.Length > 0 ? error.Message : null,
        });
    }

    private static GroupError? Check(ShareGroupHeartbeatRequest request) => request switch
    {
        { MemberId: var id } when string.IsNullOrWhiteSpace(id) => Invalid(""),
        { GroupId: var id } when string.IsNullOrWhiteSpace(id) => Invalid("GroupId can't be empty."),
        { RackId: { } rack } when string.IsNullOrWhiteSpace(rack) => Invalid("RackId can't be empty."),
        { MemberEpoch: < GroupMember.LeavingEpoch } => Invalid("MemberEpoch is invalid."),
        { MemberEpoch: 0, SubscribedTopicNames: null or { Length: 0 } } => Invalid("SubscribedTopicNames must be set in first request."),
        _ => null,
    };

    private static GroupError Invalid(string message) => new(ErrorCode.InvalidRequest, message);

    private static GroupError? TryLeave(
        ShareGroups context, ShardStep step, ShareGroupHeartbeatRequest request, out ShareGroupHeartbeatResponse? response)
    {
        response = null;
        if (context.Find(request.GroupId) is not { } group) return GroupError.NotFound(context.Table, request.GroupId, "share");
        if (group.TryIdentify(request.MemberId, null, out ShareMember member) is { } unknown) return unknown;
        context.Remove(step, group, member);
        response = new ShareGroupHeartbeatResponse { MemberId = member.MemberId, MemberEpoch = GroupMember.LeavingEpoch };
        return null;
    }

    private static GroupError? TryHeartbeat(
        ShareGroups context, ShardStep step, GroupClient client, ShareGroupHeartbeatRequest request,
        out ShareGroupHeartbeatResponse? response)
    {
        response = null;
        bool isJoining = request.MemberEpoch == 0;
        if (context.Find(request.GroupId) is not { } group)
        {
            if (context.Table.TryFind(request.GroupId, out _)) return GroupError.NotFound(context.Table, request.GroupId, "share");
            if (!isJoining) return new GroupError(ErrorCode.GroupIdNotFound, $"Share group {request.GroupId} not found.");
            group = new ShareGroup(context, request.GroupId);
        }

        if (group.CheckRoom(request.MemberId, null, context.Table.Settings.ShareMaxSize) is { } full) return full;
        if (!isJoining && group.TryIdentify(request.MemberId, null, out _) is { } unknown) return unknown;
        ShareMember before = group.Member(request.MemberId) ?? new ShareMember(request.MemberId);
        if (CheckEpoch(before, request.MemberEpoch) is { } fenced) return fenced;
        ShareMember after = ShareUpdate.Run(context, step, group, before, before with
        {
            RackId = request.RackId ?? before.RackId,
            ClientId = client.ClientId,
            ClientHost = client.ClientHost,
            TopicNames = request.SubscribedTopicNames is null ? before.TopicNames : ConsumerMember.Normalize(request.SubscribedTopicNames),
        });
        context.RenewSession(step, group.GroupId, after.MemberId);
        response = new ShareGroupHeartbeatResponse
        {
            MemberId = after.MemberId,
            MemberEpoch = after.Epoch,
            HeartbeatIntervalMs = context.HeartbeatIntervalMs(group.GroupId),
            // A member that sends a full request or an older epoch may have missed the last response.
            Assignment = request.SubscribedTopicNames is not null || request.MemberEpoch != before.Epoch
                || !after.Assigned.Equals(before.Assigned) ? Assignment(after) : null,
        };
        return null;
    }

    // A member that missed the last response still has the previous epoch; a fenced one rejoins with 0.
    private static GroupError? CheckEpoch(ShareMember member, int epoch) =>
        epoch == 0 || epoch == member.Epoch || epoch == member.PreviousEpoch
            ? null : GroupError.FencedEpoch(ShareGroup.Type, member, epoch);

    private static ShareGroupHeartbeatResponse.AssignmentData Assignment(ShareMember member) => new()
    {
        TopicPartitions = member.Assigned.Topics.ToArray(static topic => new ShareGroupHeartbeatResponse.TopicPartitionsData
        {
            TopicId = topic.Topic,
            Partitions = topic.Partitions,
        }),
    };
}
