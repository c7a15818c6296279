using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// AssignReplicasToDirs (73): a broker reports the log directories of its replicas (KIP-858). STALE_BROKER_EPOCH for an earlier
/// incarnation, UNSUPPORTED_VERSION if metadata.version does not support directories. Partitions have their own errors, such as
/// NOT_LEADER_OR_FOLLOWER for another broker's replica.
/// </summary>
public sealed class AssignReplicasToDirsHandler(IActiveController controller)
    : IRequestHandler<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse>
{
    public AuthorizationResult<AssignReplicasToDirsResponse> Authorize(RequestContext context, AssignReplicasToDirsRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, WholeRequestErrors.To);

    public async ValueTask<AssignReplicasToDirsResponse> HandleAsync(
        RequestContext context, AssignReplicasToDirsRequest request, CancellationToken token) =>
        await controller.AssignReplicasToDirsAsync(request, token).WithoutHostPool();
}
