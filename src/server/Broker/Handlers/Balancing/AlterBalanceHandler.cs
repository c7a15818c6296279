using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>AlterBalance (20001): maintenance, drains, replication factors and the other commands of the balancer.</summary>
public sealed class AlterBalanceHandler(ControllerBalancer balancer) : IRequestHandler<AlterBalanceRequest, AlterBalanceResponse>
{
    public static AlterBalanceResponse Refuse(AlterBalanceRequest request, ErrorCode code, string message) =>
        new() { ErrorCode = code, ErrorMessage = message };

    public AuthorizationResult<AlterBalanceResponse> Authorize(RequestContext context, AlterBalanceRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, Refuse);

    public ValueTask<AlterBalanceResponse> HandleAsync(
        RequestContext context, AlterBalanceRequest request, CancellationToken token) => new(balancer.AlterAsync(context, request, token));
}
