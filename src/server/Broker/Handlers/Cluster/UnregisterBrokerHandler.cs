using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// UnregisterBroker (64): removes the registration of a decommissioned broker; BROKER_ID_NOT_REGISTERED for an unknown id.
/// </summary>
public sealed class UnregisterBrokerHandler(ControllerShell controller) : IRequestHandler<UnregisterBrokerRequest, UnregisterBrokerResponse>
{
    public AuthorizationResult<UnregisterBrokerResponse> Authorize(RequestContext context, UnregisterBrokerRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, WholeRequestErrors.To);

    public async ValueTask<UnregisterBrokerResponse> HandleAsync(
        RequestContext context, UnregisterBrokerRequest request, CancellationToken token) =>
        await controller.ExecuteAsync(context, (active, _) => active.UnregisterBroker(request), token).WithoutHostPool();
}
