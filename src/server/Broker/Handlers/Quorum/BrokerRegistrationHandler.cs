using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// BrokerRegistration (62): a broker registers at startup and gets its epoch; it stays fenced until a heartbeat (KIP-631).
/// DUPLICATE_BROKER_REGISTRATION while an earlier incarnation with the same id has a session. v2+: log directories (KIP-858); v3+: the
/// previous epoch after a clean shutdown (KIP-966).
/// </summary>
public sealed class BrokerRegistrationHandler(IActiveController controller)
    : IRequestHandler<BrokerRegistrationRequest, BrokerRegistrationResponse>
{
    public AuthorizationResult<BrokerRegistrationResponse> Authorize(RequestContext context, BrokerRegistrationRequest request) =>
        context.RequireOnCluster(AclOperation.ClusterAction, request, WholeRequestErrors.To);

    public async ValueTask<BrokerRegistrationResponse> HandleAsync(
        RequestContext context, BrokerRegistrationRequest request, CancellationToken token) =>
        await controller.RegisterAsync(request, token).WithoutHostPool();
}
