using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// ControllerRegistration (70): a controller of the quorum puts its listeners and features into the log (KIP-919).
/// </summary>
public sealed class ControllerRegistrationHandler(IActiveController controller)
    : IRequestHandler<ControllerRegistrationRequest, ControllerRegistrationResponse>
{
    public async ValueTask<ControllerRegistrationResponse> HandleAsync(
        RequestContext context, ControllerRegistrationRequest request, CancellationToken token) =>
        await controller.RegisterControllerAsync(request, token).ConfigureAwait(false);
}
