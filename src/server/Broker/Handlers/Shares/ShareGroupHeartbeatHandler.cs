using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Handlers.Groups;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Shares;

/// <summary>
/// ShareGroupHeartbeat (76), v1 (KIP-932): a member of a share group joins, renews its session, changes its subscription or leaves. The
/// response may carry its assignment. UNSUPPORTED_VERSION while the feature is disabled.
/// </summary>
public sealed class ShareGroupHeartbeatHandler(CoordinatorRuntime<GroupShard> groups, ClusterView cluster)
    : IRequestHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>
{
    public AuthorizationResult<ShareGroupHeartbeatResponse> Authorize(RequestContext context, ShareGroupHeartbeatRequest request)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return default;
        ErrorCode code = GroupAuthorization.MemberError(context, request.GroupId, request.SubscribedTopicNames ?? []);
        if (code == ErrorCode.TopicAuthorizationFailed && request.MemberId.Length == 0) code = ErrorCode.InvalidRequest;
        return code == ErrorCode.None ? default : new ShareGroupHeartbeatResponse { ErrorCode = code };
    }

    public async ValueTask<ShareGroupHeartbeatResponse> HandleAsync(
        RequestContext context, ShareGroupHeartbeatRequest request, CancellationToken token)
    {
        if (!ShareGroupProtocol.IsOn(cluster)) return new() { ErrorCode = ErrorCode.UnsupportedVersion };

        if (request.MemberId.Length > ShareMembers.MemberIdLengthMax) return new() { ErrorCode = ErrorCode.InvalidRequest };
        GroupClient client = context.Client();
        ShardResult<ShareGroupHeartbeatResponse> response = await groups.ExecuteAsync<ShareGroupHeartbeatResponse>(
            request.GroupId, (shard, step, reply) => shard.ShareGroupHeartbeat(step, client, request, reply)).WithoutHostPool();
        return response.Response ?? new() { ErrorCode = response.Error };
    }
}
