using System.Net;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// BrokerHeartbeat (63): renews a broker's session and carries its request to be fenced, unfenced or shut down (KIP-631).
/// STALE_BROKER_EPOCH for an earlier incarnation, BROKER_ID_NOT_REGISTERED for an unknown broker. v1+: failed log directories (KIP-858);
/// v2+: cordoned ones.
/// </summary>
public sealed class BrokerHeartbeatHandler(IActiveController controller, BrokerWatch watch)
    : IRequestHandler<BrokerHeartbeatRequest, BrokerHeartbeatResponse>
{
    /// <summary>A heartbeat renews the session when it arrives, without waiting for the response to the previous one.</summary>
    public bool MayOverlap => true;

    public AuthorizationResult<BrokerHeartbeatResponse> Authorize(RequestContext context, BrokerHeartbeatRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, WholeRequestErrors.To);

    public async ValueTask<BrokerHeartbeatResponse> HandleAsync(
        RequestContext context, BrokerHeartbeatRequest request, CancellationToken token)
    {
        BrokerHeartbeatResponse response = await controller.HeartbeatAsync(request, token).WithoutHostPool();
        if (response.ErrorCode == ErrorCode.None && context.RemoteAddress is IPEndPoint from)
        {
            watch.OnHeartbeat(request.BrokerId, from.Address, context.Session.Closed);
        }

        return response;
    }
}
