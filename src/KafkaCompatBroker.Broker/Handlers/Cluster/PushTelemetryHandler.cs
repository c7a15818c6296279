using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// PushTelemetry (72), v0: metrics of a client (KIP-714). Checked like Apache Kafka does (UNKNOWN_SUBSCRIPTION_ID, TELEMETRY_TOO_LARGE and
/// so on); what passes is shown with the metrics of the node. Offered in ApiVersions while a subscription exists.
/// </summary>
public sealed class PushTelemetryHandler(TelemetryReception reception) : IRequestHandler<PushTelemetryRequest, PushTelemetryResponse>
{
    // Every client may send this request.
    public AuthorizationResult<PushTelemetryResponse> Authorize(RequestContext context, PushTelemetryRequest request) => default;

    public async ValueTask<PushTelemetryResponse> HandleAsync(
        RequestContext context, PushTelemetryRequest request, CancellationToken token) =>
        new() { ErrorCode = await reception.PushAsync(context, request).ConfigureAwait(false) };
}
