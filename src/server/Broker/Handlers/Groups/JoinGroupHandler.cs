using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// JoinGroup (11), v0-v9: joins or rejoins a classic group; the response is sent when the join phase completes. v0 uses the session timeout
/// as the rebalance timeout; v4 responds to a first join with the member id to use (KIP-394); v5 static members (KIP-345); v7 protocol type
/// and a nullable protocol name; v8 reason (KIP-800); v9 lets the leader skip the assignment (KIP-814).
/// </summary>
public sealed class JoinGroupHandler(CoordinatorRuntime<GroupShard> groups) : IRequestHandler<JoinGroupRequest, JoinGroupResponse>
{
    private const short FirstVersionWithRebalanceTimeout = 1;
    private const short FirstVersionWithNullProtocol = 7;

    public AuthorizationResult<JoinGroupResponse> Authorize(RequestContext context, JoinGroupRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId) ? default : new JoinGroupResponse
        {
            ErrorCode = ErrorCode.GroupAuthorizationFailed,
            ProtocolName = context.ApiVersion < FirstVersionWithNullProtocol ? "" : null,
        };

    public async ValueTask<JoinGroupResponse> HandleAsync(RequestContext context, JoinGroupRequest request, CancellationToken token)
    {
        if (context.ApiVersion < FirstVersionWithRebalanceTimeout) request.RebalanceTimeoutMs = request.SessionTimeoutMs;

        // The metadata is copied, because the group keeps it while the frame returns to its pool.
        foreach (JoinGroupRequest.JoinGroupRequestProtocol protocol in request.Protocols)
        {
            protocol.Metadata = protocol.Metadata.ToArray();
        }

        GroupClient client = context.Client();
        ShardResult<JoinGroupResponse> response = await groups.ExecuteAsync<JoinGroupResponse>(
            request.GroupId, (shard, step, reply) => shard.JoinGroup(step, client, request, reply)).WithoutHostPool();
        string? noProtocol = context.ApiVersion < FirstVersionWithNullProtocol ? "" : null;
        return response.Response ?? new() { ErrorCode = response.Error, ProtocolName = noProtocol };
    }
}
