using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// ExpireDelegationToken (40): a token's owner or renewer shortens its lifetime; a negative period expires it at once (KIP-48). The errors
/// are those of RenewDelegationToken. All versions behave the same.
/// </summary>
public sealed class ExpireDelegationTokenHandler(ControllerShell controller)
    : IRequestHandler<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>
{
    // What a client may do with tokens depends on how it authenticated, which the handler checks.
    public AuthorizationResult<ExpireDelegationTokenResponse> Authorize(
        RequestContext context, ExpireDelegationTokenRequest request) => default;

    public async ValueTask<ExpireDelegationTokenResponse> HandleAsync(
        RequestContext context, ExpireDelegationTokenRequest request, CancellationToken token) => !TokenRequests.IsAllowed(context)
        ? new ExpireDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed, ExpiryTimestampMs = -1 }
        : await controller.ExecuteAsync(
            context, (active, _) => active.ExpireDelegationToken(request, context.Principal.Text, context.WallClockMs), token)
            .WithoutHostPool();
}
