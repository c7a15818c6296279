using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// SaslAuthenticate (36) where authentication is not wanted or done: ILLEGAL_SASL_STATE, the connection stays open (KIP-152).
/// All versions alike.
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
