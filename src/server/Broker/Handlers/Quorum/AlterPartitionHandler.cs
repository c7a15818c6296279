using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// AlterPartition (56): the leader of a partition changes its in-sync replicas (KIP-497). v3+: with the epoch of each member (KIP-903).
/// </summary>
public sealed class AlterPartitionHandler(IActiveController controller) : IRequestHandler<AlterPartitionRequest, AlterPartitionResponse>
{
    public AuthorizationResult<AlterPartitionResponse> Authorize(RequestContext context, AlterPartitionRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, WholeRequestErrors.To);

    public async ValueTask<AlterPartitionResponse> HandleAsync(
        RequestContext context, AlterPartitionRequest request, CancellationToken token) =>
        await controller.AlterPartitionAsync(request, token).WithoutHostPool();
}
