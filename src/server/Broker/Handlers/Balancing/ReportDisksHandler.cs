using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>ReportDisks (20002): a broker reports its free space and the sizes of its replicas while the balancer is in use.</summary>
public sealed class ReportDisksHandler(ControllerBalancer balancer) : IRequestHandler<ReportDisksRequest, ReportDisksResponse>
{
    public static ReportDisksResponse Refuse(ReportDisksRequest request, ErrorCode code, string message) =>
        new() { ErrorCode = code };

    public AuthorizationResult<ReportDisksResponse> Authorize(RequestContext context, ReportDisksRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, Refuse);

    public ValueTask<ReportDisksResponse> HandleAsync(
        RequestContext context, ReportDisksRequest request, CancellationToken token) => new(balancer.Receive(request));
}
