using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// The active controller, in this process or another. <see cref="ControllerCalls"/> lists the requests that nodes send to it. Thread-safe.
/// </summary>
public interface IActiveController
{
    Task<TResponse> SendAsync<TRequest, TResponse>(TRequest request, ControllerCall<TResponse> call, CancellationToken token)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>;
}
