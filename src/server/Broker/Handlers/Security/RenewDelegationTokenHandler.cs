using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// RenewDelegationToken (39): a token's owner or renewer extends its expiry, up to its maximum lifetime (KIP-48).
/// DELEGATION_TOKEN_NOT_FOUND, DELEGATION_TOKEN_EXPIRED, DELEGATION_TOKEN_OWNER_MISMATCH. All versions behave the same.
/// </summary>
public sealed class RenewDelegationTokenHandler(ControllerShell controller)
    : IRequestHandler<RenewDelegationTokenRequest, RenewDelegationTokenResponse>
{
    // What a client may do with tokens depends on how it authenticated, which the handler checks.
    public AuthorizationResult<RenewDelegationTokenResponse> Authorize(
        RequestContext context, RenewDelegationTokenRequest request) => default;

    public async ValueTask<RenewDelegationTokenResponse> HandleAsync(
        RequestContext context, RenewDelegationTokenRequest request, CancellationToken token) => !TokenRequests.IsAllowed(context)
        ? new RenewDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed, ExpiryTimestampMs = -1 }
        : await controller.ExecuteAsync(
            context, (active, _) => active.RenewDelegationToken(request, context.Principal.Text, context.WallClockMs), token)
            .WithoutHostPool();
}
