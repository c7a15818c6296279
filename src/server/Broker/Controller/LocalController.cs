using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// This node's controller, for clients that connect to it directly. While it is not active, requests are rejected, not forwarded.
/// </summary>
public sealed class LocalController(ControllerShell controller) : IActiveController
{
    public Task<TResponse> SendAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> => call.Local(controller);
}
