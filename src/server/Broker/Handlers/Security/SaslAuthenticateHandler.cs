using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// SaslAuthenticate (36) on a listener without SASL, or after authentication: ILLEGAL_SASL_STATE, and the connection stays open (KIP-152).
/// All versions behave the same.
/// </summary>
public sealed class SaslAuthenticateHandler : IRequestHandler<SaslAuthenticateRequest, SaslAuthenticateResponse>
{
    // Every client may send this request.
    public AuthorizationResult<SaslAuthenticateResponse> Authorize(RequestContext context, SaslAuthenticateRequest request) => default;

    public ValueTask<SaslAuthenticateResponse> HandleAsync(
        RequestContext context, SaslAuthenticateRequest request, CancellationToken token) =>
        ValueTask.FromResult(new SaslAuthenticateResponse
        {
            ErrorCode = ErrorCode.IllegalSaslState,
            ErrorMessage = "SaslAuthenticate request received after successful authentication",
        });
}
