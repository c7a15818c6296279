using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// PushTelemetry (72), v0: a client's metrics (KIP-714). They are validated as in Apache Kafka (UNKNOWN_SUBSCRIPTION_ID,
/// TELEMETRY_TOO_LARGE and so on), and valid ones are exported with the node's metrics. ApiVersions advertises the API while a subscription
/// exists.
/// </summary>
public sealed class PushTelemetryHandler(TelemetryReception reception) : IRequestHandler<PushTelemetryRequest, PushTelemetryResponse>
{
    // Every client may send this request.
    public AuthorizationResult<PushTelemetryResponse> Authorize(RequestContext context, PushTelemetryRequest request) => default;

    public async ValueTask<PushTelemetryResponse> HandleAsync(
        RequestContext context, PushTelemetryRequest request, CancellationToken token) =>
        new() { ErrorCode = await reception.PushAsync(context, request).WithoutHostPool() };
}
