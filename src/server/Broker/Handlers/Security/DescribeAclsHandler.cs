using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;
using static KafkaCompatBroker.Protocol.Messages.DescribeAclsResponse;

namespace KafkaCompatBroker.Broker.Handlers.Security;

/// <summary>
/// DescribeAcls (29): the ACLs that match a filter, by resource. SECURITY_DISABLED without an authorizer. A filter with an UNKNOWN (0)
/// field closes the connection, as in Kafka. All versions behave the same.
/// </summary>
public sealed class DescribeAclsHandler(ClusterView cluster) : IRequestHandler<DescribeAclsRequest, DescribeAclsResponse>
{
    public AuthorizationResult<DescribeAclsResponse> Authorize(RequestContext context, DescribeAclsRequest request) =>
        context.MayCluster(AclOperation.Describe) ? default
        : new DescribeAclsResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed, ErrorMessage = RefusalText };

    public ValueTask<DescribeAclsResponse> HandleAsync(RequestContext context, DescribeAclsRequest request, CancellationToken token)
    {
        if (request.ResourceTypeFilter == 0 || request.PatternTypeFilter == 0 || request.Operation == 0 || request.PermissionType == 0)
        {
            throw new CloseConnectionException("DescribeAcls with an unknown kind in its filter");
        }

        if (!context.Authorizer.IsOn)
        {
            return ValueTask.FromResult(new DescribeAclsResponse
            {
                ErrorCode = ErrorCode.SecurityDisabled,
                ErrorMessage = "No Authorizer is configured on the broker",
            });
        }

        AclFilter filter = AclFilter.Of(request);
        return ValueTask.FromResult(new DescribeAclsResponse
        {
            Resources = cluster.Image.Acls.Values.Where(filter.Matches)
                .GroupBy(static acl => (acl.ResourceType, acl.ResourceName, acl.PatternType))
                .ToArray(static resource => new DescribeAclsResource
                {
                    ResourceType = resource.Key.ResourceType,
                    ResourceName = resource.Key.ResourceName,
                    PatternType = resource.Key.PatternType,
                    Acls = resource.ToArray(Describe),
                }),
        });
    }

    private static AclDescription Describe(AccessControlEntryRecord acl) =>
        new() { Principal = acl.Principal, Host = acl.Host, Operation = acl.Operation, PermissionType = acl.PermissionType };
}
