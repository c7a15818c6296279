using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// CreateDelegationToken (38): creates a temporary credential for the requester's principal (KIP-48). v3: for another owner, which needs
/// CREATE_TOKENS on that user (KIP-373). DELEGATION_TOKEN_REQUEST_NOT_ALLOWED for a client that is anonymous or authenticated with a token,
/// DELEGATION_TOKEN_AUTH_DISABLED without delegation.token.secret.key, INVALID_PRINCIPAL_TYPE for renewers that are not users.
/// </summary>
public sealed class CreateDelegationTokenHandler(ControllerShell controller)
    : IRequestHandler<CreateDelegationTokenRequest, CreateDelegationTokenResponse>
{
    private const short FirstVersionWithOwner = 3;

    // What a client may do with tokens depends on how it authenticated, which the handler checks.
    public AuthorizationResult<CreateDelegationTokenResponse> Authorize(
        RequestContext context, CreateDelegationTokenRequest request) => default;

    public async ValueTask<CreateDelegationTokenResponse> HandleAsync(
        RequestContext context, CreateDelegationTokenRequest request, CancellationToken token)
    {
        if (!TokenRequests.IsAllowed(context)) return Refuse(context, ErrorCode.DelegationTokenRequestNotAllowed);
        Principal owner = context.ApiVersion >= FirstVersionWithOwner && !string.IsNullOrEmpty(request.OwnerPrincipalName)
            ? new Principal(request.OwnerPrincipalType ?? Principal.UserType, request.OwnerPrincipalName) : context.Principal;
        if (owner.Text != context.Principal.Text
            && !context.Authorizer.Allows(context, AclOperation.CreateTokens, AclResourceType.User, owner.Text))
        {
            return Refuse(context, ErrorCode.DelegationTokenAuthorizationFailed, owner);
        }

        if (request.Renewers.Any(static renewer => renewer.PrincipalType != Principal.UserType))
        {
            return Refuse(context, ErrorCode.InvalidPrincipalType, owner);
        }

        string requester = context.Principal.Text;
        CreateDelegationTokenResponse response = await controller.ExecuteAsync(
            context, (active, _) => active.CreateDelegationToken(request, owner.Text, requester, context.WallClockMs), token)
            .WithoutHostPool();
        return Name(response, context, owner);
    }

    internal static CreateDelegationTokenResponse Refuse(RequestContext context, ErrorCode code, Principal? owner = null) => Name(
        new CreateDelegationTokenResponse { ErrorCode = code, IssueTimestampMs = -1, ExpiryTimestampMs = -1, MaxTimestampMs = -1 },
        context, owner ?? context.Principal);

    private static CreateDelegationTokenResponse Name(CreateDelegationTokenResponse response, RequestContext context, Principal owner)
    {
        response.PrincipalType = owner.Type;
        response.PrincipalName = owner.Name;
        if (context.ApiVersion >= FirstVersionWithOwner)
        {
            response.TokenRequesterPrincipalType = context.Principal.Type;
            response.TokenRequesterPrincipalName = context.Principal.Name;
        }

        return response;
    }
}
