using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Setup;

/// <summary>
/// Repeats a FindCoordinator request that found no coordinator. As in Apache Kafka, the request that creates the internal topic fails with
/// COORDINATOR_NOT_AVAILABLE, and librdkafka retries up to a second later. A cluster pays that once, but a test suite in every test.
/// </summary>
internal sealed class FirstCoordinatorLookup(HandlerEntry handler)
    : HandlerEntry(handler.Key, handler.Versions, handler.MayOverlap, handler.IsAdvertised)
{
    public static HandlerEntry Wrap(HandlerEntry handler) =>
        handler.Key == ApiKey.FindCoordinator ? new FirstCoordinatorLookup(handler) : handler;

    public override void Start(RequestExchange exchange, ReadOnlyMemory<byte> body) =>
        RespondLaterAsync(exchange, CallAsync(exchange.Context, body)).IgnoreFailure();

    public override async ValueTask<IMessage?> CallAsync(RequestContext context, ReadOnlyMemory<byte> body)
    {
        var response = (FindCoordinatorResponse)(await handler.CallAsync(context, body).WithoutHostPool())!;
        bool isMissing = response.ErrorCode == ErrorCode.CoordinatorNotAvailable
            || response.Coordinators.Any(static coordinator => coordinator.ErrorCode == ErrorCode.CoordinatorNotAvailable);
        return isMissing ? await handler.CallAsync(context, body).WithoutHostPool() : response;
    }
}
