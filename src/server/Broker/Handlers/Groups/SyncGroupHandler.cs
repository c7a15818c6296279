using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Groups;

/// <summary>
/// SyncGroup (14), v0-v5: the leader of a classic group sends the assignment, and every member receives its part. v3 static members
/// (KIP-345); v5 must name protocol type and protocol (KIP-559), otherwise INCONSISTENT_GROUP_PROTOCOL.
/// </summary>
public sealed class SyncGroupHandler(CoordinatorRuntime<GroupShard> groups) : IRequestHandler<SyncGroupRequest, SyncGroupResponse>
{
    private const short FirstVersionWithProtocol = 5;

    public AuthorizationResult<SyncGroupResponse> Authorize(RequestContext context, SyncGroupRequest request)
    {
        // An incomplete request fails with its own error, which takes precedence over authorization.
        bool isIncomplete = context.ApiVersion >= FirstVersionWithProtocol
            && (request.ProtocolType is null || request.ProtocolName is null);
        return isIncomplete || context.MayGroup(AclOperation.Read, request.GroupId)
            ? default : new SyncGroupResponse { ErrorCode = ErrorCode.GroupAuthorizationFailed };
    }

    public async ValueTask<SyncGroupResponse> HandleAsync(RequestContext context, SyncGroupRequest request, CancellationToken token)
    {
        // The assignments are copied, because the group keeps them while the frame returns to its pool.
        foreach (SyncGroupRequest.SyncGroupRequestAssignment assignment in request.Assignments)
        {
            assignment.Assignment = assignment.Assignment.ToArray();
        }

        GroupClient client = context.Client();
        ShardResult<SyncGroupResponse> response = await groups.ExecuteAsync<SyncGroupResponse>(
            request.GroupId, (shard, step, reply) => shard.SyncGroup(step, client, request, reply)).WithoutHostPool();

        // Clients treat COORDINATOR_LOAD_IN_PROGRESS as fatal here, and the rebalance does not outlast the load (KAFKA-21468).
        ErrorCode error = response.Error == ErrorCode.CoordinatorLoadInProgress ? ErrorCode.RebalanceInProgress : response.Error;
        return response.Response ?? new() { ErrorCode = error };
    }
}
