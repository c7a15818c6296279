using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// ControllerRegistration (70): a controller of the quorum puts its listeners and features into the log (KIP-919).
/// </summary>
public sealed class ControllerRegistrationHandler(IActiveController controller)
    : IRequestHandler<ControllerRegistrationRequest, ControllerRegistrationResponse>
{
    public AuthorizationResult<ControllerRegistrationResponse> Authorize(RequestContext context, ControllerRegistrationRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, WholeRequestErrors.To);

    public async ValueTask<ControllerRegistrationResponse> HandleAsync(
        RequestContext context, ControllerRegistrationRequest request, CancellationToken token) =>
        await controller.RegisterControllerAsync(request, token).WithoutHostPool();
}
