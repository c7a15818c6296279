using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeUserScramCredentialsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// DescribeUserScramCredentials (50): which SCRAM mechanisms and iterations users have in the metadata log, never the secrets
/// (KIP-554). No users named means all. RESOURCE_NOT_FOUND for a user without credentials, DUPLICATE_RESOURCE for one named twice.
/// </summary>
public sealed class DescribeUserScramCredentialsHandler(ClusterView cluster)
    : IRequestHandler<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>
{
    public AuthorizationResult<DescribeUserScramCredentialsResponse> Authorize(
        RequestContext context, DescribeUserScramCredentialsRequest request) =>
        context.RequireOnCluster(AclOperation.Describe, request, Refuse);

    public ValueTask<DescribeUserScramCredentialsResponse> HandleAsync(
        RequestContext context, DescribeUserScramCredentialsRequest request, CancellationToken token)
    {
        MetadataImage image = cluster.Image;
        ILookup<string, CredentialInfo> known = image.ScramCredentials.Values.OrderBy(static credential => credential.Mechanism).ToLookup(
            static credential => credential.Name,
            static credential => new CredentialInfo { Mechanism = credential.Mechanism, Iterations = credential.Iterations },
            StringComparer.Ordinal);
        IEnumerable<IGrouping<string, string>> users = request.Users is { Length: > 0 } named
            ? named.Select(static user => user.Name).GroupBy(static name => name, StringComparer.Ordinal)
            : known.Select(static user => user.Key).GroupBy(static name => name, StringComparer.Ordinal);
        return ValueTask.FromResult(new DescribeUserScramCredentialsResponse
        {
            ErrorMessage = "",
            Results = users.ToArray(user => Describe(user.Key, user.Count(), [.. known[user.Key]])),
        });
    }

    private static DescribeUserScramCredentialsResult Describe(string user, int mentions, CredentialInfo[] credentials)
    {
        if (mentions > 1)
        {
            return new DescribeUserScramCredentialsResult
            {
                User = user,
                ErrorCode = ErrorCode.DuplicateResource,
                ErrorMessage = $"Cannot describe SCRAM credentials for the same user twice in a single request: {user}",
            };
        }

        return credentials.Length == 0
            ? new DescribeUserScramCredentialsResult
            {
                User = user,
                ErrorCode = ErrorCode.ResourceNotFound,
                ErrorMessage = $"Attempt to describe a user credential that does not exist: {user}",
            }
            : new DescribeUserScramCredentialsResult { User = user, ErrorMessage = "", CredentialInfos = credentials };
    }

    private static DescribeUserScramCredentialsResponse Refuse(
        DescribeUserScramCredentialsRequest request, ErrorCode code, string text) => new()
        {
            ErrorCode = code,
            ErrorMessage = null,
            Results = (request.Users ?? []).ToArray(_ => new DescribeUserScramCredentialsResult
            {
                ErrorCode = code,
                ErrorMessage = null,
            }),
        };
}
