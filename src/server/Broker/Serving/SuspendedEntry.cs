using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>Closes the connection of every request until a task has ended. All clients retry after that, whatever the API.</summary>
internal sealed class SuspendedEntry(HandlerEntry inner, Task until, string reason)
    : HandlerEntry(inner.Key, inner.Versions, inner.MayOverlap, inner.IsAdvertised)
{
    private HandlerEntry Resumed => until.IsCompleted ? inner : throw new CloseConnectionException(reason);

    public override void Start(RequestExchange exchange, ReadOnlyMemory<byte> body) => Resumed.Start(exchange, body);

    public override ValueTask<IMessage?> CallAsync(RequestContext context, ReadOnlyMemory<byte> body) => Resumed.CallAsync(context, body);
}
