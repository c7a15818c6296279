using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>The active controller, in this process or another; <see cref="ControllerCalls"/> has what nodes ask it. Any thread.</summary>
public interface IActiveController
{
    Task<TResponse> AskAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>;
}
