using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Faults;

/// <summary>Applies a node's request faults to one API. Requests of other nodes and of this process are not affected.</summary>
internal sealed class FaultyHandler(HandlerEntry handler, RequestFaults faults, MetadataPublisher metadata)
    : HandlerEntry(handler.Key, handler.Versions, handler.MayOverlap, handler.IsAdvertised)
{
    public override void Start(RequestExchange exchange, ReadOnlyMemory<byte> body)
    {
        // A fault also applies to a fetch that is already waiting, or the next records would reach the consumer in spite of it.
        if ((Key != ApiKey.Fetch && faults.IsEmpty) || exchange.Context.Session.SoftwareName == NodeConnection.SoftwareName)
        {
            handler.Start(exchange, body);
            return;
        }

        ValueTask<IMessage?> response = ServeAsync(new InterceptedRequest(handler, exchange.Context, body, faults, metadata));
        if (response.IsCompletedSuccessfully) exchange.Respond(response.Result);
        else RespondLaterAsync(exchange, response).IgnoreFailure();
    }

    public override ValueTask<IMessage?> CallAsync(RequestContext context, ReadOnlyMemory<byte> body) => handler.CallAsync(context, body);

    private async ValueTask<IMessage?> ServeAsync(InterceptedRequest request)
    {
        Task cleared = faults.Cleared;
        IMessage? response;
        try
        {
            response = await ErrorResponses.ServeAsync(request).WithoutHostPool();
        }
        finally
        {
            request.Fault?.CountAffected();
        }

        if (request.Fault is not { } fault) return response;
        Task released = Task.WhenAny(fault.Ended, cleared);
        await released.WaitAsync(fault.Settings.Delay, Workers.Time, request.Context.Session.Closed).SuppressThrowing();
        return fault.Settings.DropResponse ? throw new CloseConnectionException("an injected fault dropped the response") : response;
    }
}
