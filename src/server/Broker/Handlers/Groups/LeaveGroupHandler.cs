using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.LeaveGroupResponse;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// LeaveGroup (13), v0-v5: members leave a group. Up to v2 one member, whose error is the top-level error; from v3 many, each with its own
/// error (KIP-345), and in an unknown group each gets UNKNOWN_MEMBER_ID. v5 reason (KIP-800).
/// </summary>
public sealed class LeaveGroupHandler(CoordinatorRuntime<GroupShard> groups) : IRequestHandler<LeaveGroupRequest, LeaveGroupResponse>
{
    private const short FirstVersionWithManyMembers = 3;

    public AuthorizationResult<LeaveGroupResponse> Authorize(RequestContext context, LeaveGroupRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new LeaveGroupResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };

    public async ValueTask<LeaveGroupResponse> HandleAsync(RequestContext context, LeaveGroupRequest request, CancellationToken token)
    {
        GroupClient client = context.Client();
        ShardResult<LeaveGroupResponse> result = await groups.ExecuteAsync<LeaveGroupResponse>(
            request.GroupId, (shard, step, reply) => shard.LeaveGroup(step, client, request, reply)).WithoutHostPool();
        LeaveGroupResponse response = result.Response ?? new() { ErrorCode = result.Error };
        bool isGroupUnknown = context.ApiVersion >= FirstVersionWithManyMembers && response.ErrorCode == ErrorCode.UnknownMemberId;
        return isGroupUnknown ? AllMembersUnknown(request) : response;
    }

    private static LeaveGroupResponse AllMembersUnknown(LeaveGroupRequest request) => new()
    {
        Members = request.Members.ToArray(static member => new MemberResponse
        {
            MemberId = member.MemberId,
            GroupInstanceId = member.GroupInstanceId,
            ErrorCode = ErrorCode.UnknownMemberId,
        }),
    };
}
