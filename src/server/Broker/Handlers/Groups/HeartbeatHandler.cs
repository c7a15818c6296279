using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// Heartbeat (12), v0-v4: renews the session of a classic group member; REBALANCE_IN_PROGRESS makes it rejoin. v3 static members (KIP-345).
/// While the coordinator is loading every heartbeat succeeds, because sessions restart after the load.
/// </summary>
public sealed class HeartbeatHandler(CoordinatorRuntime<GroupShard> groups) : IRequestHandler<HeartbeatRequest, HeartbeatResponse>
{
    public AuthorizationResult<HeartbeatResponse> Authorize(RequestContext context, HeartbeatRequest request) =>
        context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new HeartbeatResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };

    public ValueTask<HeartbeatResponse> HandleAsync(RequestContext context, HeartbeatRequest request, CancellationToken token)
    {
        GroupClient client = context.Client();
        ValueTask<ShardResult<HeartbeatResponse>> response = groups.ExecuteAsync<HeartbeatResponse>(
            request.GroupId, (shard, step, reply) => shard.Heartbeat(step, client, request, reply));

        // Fast path: with many consumers most requests are heartbeats, and they complete synchronously.
        return response.IsCompletedSuccessfully ? new(Of(response.Result)) : FinishAsync(response);
    }

    private static async ValueTask<HeartbeatResponse> FinishAsync(ValueTask<ShardResult<HeartbeatResponse>> response) => Of(await response
        .WithoutHostPool());

    private static HeartbeatResponse Of(in ShardResult<HeartbeatResponse> response) =>
        response.Response ?? new() { ErrorCode = response.Error == ErrorCode.CoordinatorLoadInProgress ? ErrorCode.None : response.Error };
}
