using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// UnregisterController (94): removes the registration of a decommissioned controller (KIP-1312). CONTROLLER_ID_NOT_REGISTERED for an
/// unknown id, INVALID_REQUEST for the active controller, UNSUPPORTED_VERSION before metadata.version 4.4-IV2.
/// </summary>
public sealed class UnregisterControllerHandler(ControllerShell controller)
    : IRequestHandler<UnregisterControllerRequest, UnregisterControllerResponse>
{
    public AuthorizationResult<UnregisterControllerResponse> Authorize(RequestContext context, UnregisterControllerRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, WholeRequestErrors.To);

    public async ValueTask<UnregisterControllerResponse> HandleAsync(
        RequestContext context, UnregisterControllerRequest request, CancellationToken token) =>
        await controller.ExecuteAsync(context, (active, _) => active.UnregisterController(request), token).WithoutHostPool();
}
