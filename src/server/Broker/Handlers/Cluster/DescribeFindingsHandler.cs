using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>DescribeFindings (20009): what is wrong or unsafe on this node, and if requested in the cluster.</summary>
/// <param name="examine">Takes whether to include the cluster, and whether the user may see properties. It does not block.</param>
public sealed class DescribeFindingsHandler(Func<bool, bool, Task<DescribeFindingsResponse>> examine)
    : IRequestHandler<DescribeFindingsRequest, DescribeFindingsResponse>
{
    public AuthorizationResult<DescribeFindingsResponse> Authorize(RequestContext context, DescribeFindingsRequest request) =>
        context.MayCluster(AclOperation.Describe) ? default
        : new DescribeFindingsResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public ValueTask<DescribeFindingsResponse> HandleAsync(
        RequestContext context, DescribeFindingsRequest request, CancellationToken token) => new(examine(
            request.IncludeCluster,
            context.Authorizer.Allows(context, AclOperation.DescribeConfigs, AclResourceType.Cluster, AclNames.Cluster, isQuiet: true)));
}
