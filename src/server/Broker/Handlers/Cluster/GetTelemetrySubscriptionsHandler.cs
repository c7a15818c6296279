using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Telemetry;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// GetTelemetrySubscriptions (71), v0: which metrics a client should push, how often, and under which id (KIP-714). A client without an id
/// is assigned one. A repeated request within the push interval gets THROTTLING_QUOTA_EXCEEDED. ApiVersions advertises the API only while a
/// subscription exists, but it is always served.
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
                AcceptedCompressionTypes = TelemetryClients.AcceptedCodecs.ToArray(static codec => (sbyte)codec),
                PushIntervalMs = terms.PushIntervalMs,
                TelemetryMaxBytes = reception.BytesMax,
                DeltaTemporality = true,
                RequestedMetrics = [.. terms.Metrics],
            });
    }
}
