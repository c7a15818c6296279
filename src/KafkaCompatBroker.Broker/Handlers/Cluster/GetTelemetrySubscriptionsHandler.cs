using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Telemetry;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// GetTelemetrySubscriptions (71), v0: which metrics a client is to push, how often, and the id under which it does (KIP-714). A client
/// without an id is given one; who asks again before its interval is over gets THROTTLING_QUOTA_EXCEEDED. Offered in ApiVersions while a
/// subscription exists, and always answered.
/// </summary>
public sealed class GetTelemetrySubscriptionsHandler(TelemetryReception reception)
    : IRequestHandler<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse>
{
    // Every client may send this request.
    public AuthorizationResult<GetTelemetrySubscriptionsResponse> Authorize(
        RequestContext context, GetTelemetrySubscriptionsRequest request) =>
        default;

    public ValueTask<GetTelemetrySubscriptionsResponse> HandleAsync(
        RequestContext context, GetTelemetrySubscriptionsRequest request, CancellationToken token)
    {
        Uuid instanceId = request.ClientInstanceId == Uuid.Zero ? RandomId.Next() : request.ClientInstanceId;
        ErrorCode error = reception.Subscribe(context, instanceId, out TelemetryTerms terms);
        return ValueTask.FromResult(error != ErrorCode.None
            ? new GetTelemetrySubscriptionsResponse { ErrorCode = error }
            : new GetTelemetrySubscriptionsResponse
            {
                ClientInstanceId = instanceId,
                SubscriptionId = terms.SubscriptionId,
                AcceptedCompressionTypes = [.. TelemetryClients.AcceptedCodecs.Select(static codec => (sbyte)codec)],
                PushIntervalMs = terms.PushIntervalMs,
                TelemetryMaxBytes = reception.BytesMax,
                DeltaTemporality = true,
                RequestedMetrics = [.. terms.Metrics],
            });
    }
}
