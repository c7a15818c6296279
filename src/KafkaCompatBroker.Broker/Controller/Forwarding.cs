using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>What a broker passes on to the active controller.</summary>
public static class Forwarding
{
    /// <summary>Passes an API on to the active controller.</summary>
    /// <param name="table">The handlers of clients' listeners.</param>
    /// <param name="controller">The way to a controller in another process.</param>
    /// <param name="here">The handlers of this node's own controller, null when it has none.</param>
    /// <param name="timeout">Longest wait for an answer.</param>
    /// <param name="refuse">Answers in place of the controller what only this node can judge; null when there is nothing against
    /// it.</param>
    public static HandlerTable Forward<TRequest, TResponse>(
        this HandlerTable table, ControllerChannel controller, HandlerTable? here, TimeSpan timeout,
        Func<RequestContext, TResponse?>? refuse = null)
        where TRequest : class, IRequest<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        table.Add(new ForwardedEntry<TResponse>(TRequest.ApiKey, controller, here?.Find(TRequest.ApiKey), timeout) { Refuse = refuse });

    /// <summary>Has the active controller answer a client's request in his name: this node's own, or another by an Envelope.</summary>
    /// <exception cref="TimeoutException">None has answered in time.</exception>
    /// <exception cref="CloseConnectionException">It does not open the envelope.</exception>
    internal static async Task<IMessage> PassOnAsync<TResponse>(
        this ControllerChannel controller, RequestContext client, ReadOnlyMemory<byte> body, Func<Task<IMessage?>>? here, TimeSpan timeout)
        where TResponse : IMessage<TResponse>
    {
        IMessage? answeredHere = null;
        EnvelopeResponse answer = await controller.CallAsync<EnvelopeRequest, EnvelopeResponse>(
            () => ForwardedRequest.Seal(client, body), here is null ? null : HereAsync, static envelope => envelope.ErrorCode, timeout,
            client.Session.Closed).ConfigureAwait(false);
        if (answeredHere is not null) return answeredHere;
        if (answer.ErrorCode != ErrorCode.None || answer.ResponseData is not { } response)
            throw new CloseConnectionException($"the controller answers {answer.ErrorCode}");
        return ForwardedRequest.Decode<TResponse>(response, client);

        async Task<EnvelopeResponse> HereAsync()
        {
            answeredHere = await here!().ConfigureAwait(false);
            return new EnvelopeResponse();
        }
    }
}
