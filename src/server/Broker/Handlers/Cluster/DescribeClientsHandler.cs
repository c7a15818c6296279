using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>DescribeClients (20016): the totals of the traffic of this broker's clients.</summary>
public sealed class DescribeClientsHandler(ClientTraffic traffic, Uuid incarnationId)
    : IRequestHandler<DescribeClientsRequest, DescribeClientsResponse>
{
    public AuthorizationResult<DescribeClientsResponse> Authorize(RequestContext context, DescribeClientsRequest request) =>
        context.RequireOnCluster(AclOperation.Describe, request, static (_, code, _) => new DescribeClientsResponse { ErrorCode = code });

    public ValueTask<DescribeClientsResponse> HandleAsync(RequestContext context, DescribeClientsRequest request, CancellationToken token)
    {
        DescribeClientsResponse response = traffic.Describe();
        response.IncarnationId = incarnationId;
        return new(response);
    }
}
