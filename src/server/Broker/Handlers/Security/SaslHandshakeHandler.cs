using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// SaslHandshake (17) when no authentication is expected: ILLEGAL_SASL_STATE, and the connection stays open. During SASL authentication the
/// authenticator consumes these requests before any handler. All versions behave the same.
/// </summary>
public sealed class SaslHandshakeHandler : IRequestHandler<SaslHandshakeRequest, SaslHandshakeResponse>
{
    // Every client may send this request.
    public AuthorizationResult<SaslHandshakeResponse> Authorize(RequestContext context, SaslHandshakeRequest request) => default;

    public ValueTask<SaslHandshakeResponse> HandleAsync(RequestContext context, SaslHandshakeRequest request, CancellationToken token) =>
        ValueTask.FromResult(new SaslHandshakeResponse { ErrorCode = ErrorCode.IllegalSaslState });
}
