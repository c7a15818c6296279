using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// ElectLeaders (43): preferred or, from v1, unclean elections (KIP-460). A request that names no partitions covers all, and the response
/// leaves out those that needed no election. ELECTION_NOT_NEEDED if a partition already has the right leader; REQUEST_TIMED_OUT if the
/// timeout is not positive.
/// </summary>
public sealed class ElectLeadersHandler(ControllerShell controller) : IRequestHandler<ElectLeadersRequest, ElectLeadersResponse>
{
    public AuthorizationResult<ElectLeadersResponse> Authorize(RequestContext context, ElectLeadersRequest request)
    {
        if (context.MayCluster(AclOperation.Alter)) return default;
        ElectLeadersResponse refusal = WholeRequestErrors.To(request, ErrorCode.ClusterAuthorizationFailed, RefusalText);
        // v0 has only per-partition errors.
        if (context.ApiVersion == 0) refusal.ErrorCode = ErrorCode.None;
        return refusal;
    }

    public async ValueTask<ElectLeadersResponse> HandleAsync(
        RequestContext context, ElectLeadersRequest request, CancellationToken token) =>
        request.TimeoutMs <= 0 && request.TopicPartitions is not { Length: 0 }
            ? TimedOut(request, context.ApiVersion)
            : await controller.ExecuteAsync(context, (active, _) => active.ElectLeaders(request), token).WithoutHostPool();

    // v0 has no top-level error, so each partition carries it.
    private static ElectLeadersResponse TimedOut(ElectLeadersRequest request, short version) => version > 0
        ? new ElectLeadersResponse { ErrorCode = ErrorCode.RequestTimedOut }
        : new ElectLeadersResponse
        {
            ReplicaElectionResults = (request.TopicPartitions ?? []).ToArray(static topic => new ElectLeadersResponse.ReplicaElectionResult
            {
                Topic = topic.Topic,
                PartitionResult =
                    topic.Partitions.ToArray(static index =>
                        new ElectLeadersResponse.PartitionResultData { PartitionId = index, ErrorCode = ErrorCode.RequestTimedOut }),
            }),
        };
}
