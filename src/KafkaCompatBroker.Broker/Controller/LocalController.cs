using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>This node's controller, for whoever asks it directly: he is refused, not sent on, while it is not active.</summary>
public sealed class LocalController(ControllerShell controller) : IActiveController
{
    public Task<TResponse> AskAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> => call.Here(controller);
}
