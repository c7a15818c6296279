using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeDelegationTokenResponse;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// DescribeDelegationToken (41): the tokens that the client owns, may renew or is authorized to describe, with their HMACs (KIP-48). Null
/// owners mean all. DELEGATION_TOKEN_REQUEST_NOT_ALLOWED for a client that is anonymous or authenticated with a token. v3 adds requesters.
/// </summary>
public sealed class DescribeDelegationTokenHandler(ClusterView cluster, TokenSecret? secret)
    : IRequestHandler<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>
{
    private const short FirstVersionWithRequester = 3;

    // What a client may do with tokens depends on how it authenticated, which the handler checks.
    public AuthorizationResult<DescribeDelegationTokenResponse> Authorize(
        RequestContext context, DescribeDelegationTokenRequest request) => default;

    public ValueTask<DescribeDelegationTokenResponse> HandleAsync(
        RequestContext context, DescribeDelegationTokenRequest request, CancellationToken token)
    {
        if (!TokenRequests.IsAllowed(context))
        {
            return new(new DescribeDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed });
        }

        if (secret is null) return new(new DescribeDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenAuthDisabled });
        HashSet<string>? owners = request.Owners?.Select(static owner => $"{owner.PrincipalType}:{owner.PrincipalName}").ToHashSet();
        return new(new DescribeDelegationTokenResponse
        {
            Tokens = cluster.Image.DelegationTokens.Values
                .Where(record => (owners is null || owners.Overlaps(PrincipalsOf(record))) && MaySee(context, record))
                .ToArray(record => Describe(record, secret, context.ApiVersion)),
        });
    }

    private static string[] PrincipalsOf(DelegationTokenRecord token) => [token.Owner, token.Requester, .. token.Renewers];

    private static bool MaySee(RequestContext context, DelegationTokenRecord token) => PrincipalsOf(token).Contains(context.Principal.Text)
        || context.Authorizer.Allows(context, AclOperation.Describe, AclResourceType.DelegationToken, token.TokenId, isQuiet: true)
        || context.Authorizer.Allows(context, AclOperation.DescribeTokens, AclResourceType.User, token.Owner, isQuiet: true);

    private static DescribedDelegationToken Describe(DelegationTokenRecord token, TokenSecret secret, short version)
    {
        (string ownerType, string ownerName) = TokenRequests.Parse(token.Owner);
        (string requesterType, string requesterName) = TokenRequests.Parse(token.Requester);
        return new DescribedDelegationToken
        {
            PrincipalType = ownerType,
            PrincipalName = ownerName,
            TokenRequesterPrincipalType = version >= FirstVersionWithRequester ? requesterType : "",
            TokenRequesterPrincipalName = version >= FirstVersionWithRequester ? requesterName : "",
            IssueTimestamp = token.IssueTimestamp,
            ExpiryTimestamp = token.ExpirationTimestamp,
            MaxTimestamp = token.MaxTimestamp,
            TokenId = token.TokenId,
            Hmac = secret.HmacOf(token.TokenId),
            Renewers = token.Renewers.Select(TokenRequests.Parse).ToArray(static renewer =>
                new DescribedDelegationTokenRenewer { PrincipalType = renewer.Type, PrincipalName = renewer.Name }),
        };
    }
}
