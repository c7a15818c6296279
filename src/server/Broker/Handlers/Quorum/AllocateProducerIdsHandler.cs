using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// AllocateProducerIds (67): a block of producer ids for one broker (KIP-730); STALE_BROKER_EPOCH for an earlier incarnation.
/// </summary>
public sealed class AllocateProducerIdsHandler(IActiveController controller)
    : IRequestHandler<AllocateProducerIdsRequest, AllocateProducerIdsResponse>
{
    public AuthorizationResult<AllocateProducerIdsResponse> Authorize(RequestContext context, AllocateProducerIdsRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, WholeRequestErrors.To);

    public async ValueTask<AllocateProducerIdsResponse> HandleAsync(
        RequestContext context, AllocateProducerIdsRequest request, CancellationToken token) =>
        await controller.AllocateProducerIdsAsync(request, token).WithoutHostPool();
}
