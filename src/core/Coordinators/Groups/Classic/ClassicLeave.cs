using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>Handles LeaveGroup: members leave, or are removed by their instance ids (KIP-345).</summary>
internal static class ClassicLeave
{
    public static void Handle(ClassicGroup group, ShardStep step, LeaveGroupRequest request, Reply<LeaveGroupResponse> reply)
    {
        LeaveGroupResponse.MemberResponse[] members = request.Members.ToArray(member => new LeaveGroupResponse.MemberResponse
        {
            MemberId = member.MemberId,
            GroupInstanceId = member.GroupInstanceId,
            ErrorCode = Remove(group, step, member),
        });
        string[] left = request.Members.Zip(members).Where(static entry => entry.Second.ErrorCode == ErrorCode.None)
            .ToArray(
                static entry => $"{entry.First.GroupInstanceId ?? entry.First.MemberId} (client reason: {entry.First.Reason ?? "none"})");
        if (!group.IsEmpty && left.Length > 0)
        {
            group.Rebalance.PrepareOrComplete(step, $"explicit LeaveGroup of {string.Join(", ", left)}");
        }

        step.Respond(reply, new LeaveGroupResponse { Members = members });
    }

    private static ErrorCode Remove(ClassicGroup group, ShardStep step, LeaveGroupRequest.MemberIdentity identity)
    {
        ClassicMember? member;
        if (identity.MemberId.Length == 0)
        {
            member = identity.GroupInstanceId is null ? null : group.Members.OfInstance(identity.GroupInstanceId);
        }
        else
        {
            if (group.Members.RemovePending(identity.MemberId)) return ErrorCode.None;
            ErrorCode error = group.CheckMember(identity.MemberId, identity.GroupInstanceId);
            if (error != ErrorCode.None) return error;
            group.Members.TryFind(identity.MemberId, out member);
        }

        if (member is null) return ErrorCode.UnknownMemberId;
        group.Rebalance.Remove(step, member);
        return ErrorCode.None;
    }
}
