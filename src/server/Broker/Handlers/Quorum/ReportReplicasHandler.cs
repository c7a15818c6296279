using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// ReportReplicas (20003): a broker reports directories that are not healthy, damaged leaders, and its logs of partitions without a
/// leader. STALE_BROKER_EPOCH for an earlier incarnation.
/// </summary>
public sealed class ReportReplicasHandler(IActiveController controller) : IRequestHandler<ReportReplicasRequest, ReportReplicasResponse>
{
    public AuthorizationResult<ReportReplicasResponse> Authorize(RequestContext context, ReportReplicasRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, WholeRequestErrors.To);

    public async ValueTask<ReportReplicasResponse> HandleAsync(
        RequestContext context, ReportReplicasRequest request, CancellationToken token) =>
        await controller.ReportReplicasAsync(request, token).WithoutHostPool();
}
