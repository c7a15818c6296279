using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>DescribeBalance (20000): the state of each broker, the moves in progress, and what cannot move.</summary>
public sealed class DescribeBalanceHandler(ControllerBalancer balancer) : IRequestHandler<DescribeBalanceRequest, DescribeBalanceResponse>
{
    public static DescribeBalanceResponse Refuse(DescribeBalanceRequest request, ErrorCode code, string message) =>
        new() { ErrorCode = code, ErrorMessage = message };

    public AuthorizationResult<DescribeBalanceResponse> Authorize(RequestContext context, DescribeBalanceRequest request) =>
        context.RequireOnCluster(AclOperation.Describe, request, Refuse);

    public ValueTask<DescribeBalanceResponse> HandleAsync(
        RequestContext context, DescribeBalanceRequest request, CancellationToken token) => new(balancer.DescribeAsync(token));
}
