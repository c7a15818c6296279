using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// UnregisterController (94): removes the registration of a decommissioned controller (KIP-1312). CONTROLLER_ID_NOT_REGISTERED for an
/// unknown id, INVALID_REQUEST for a voter, UNSUPPORTED_VERSION before metadata.version 4.4-IV2.
/// </summary>
public sealed class UnregisterControllerHandler(ControllerShell controller, IQuorumView quorum)
    : IRequestHandler<UnregisterControllerRequest, UnregisterControllerResponse>
{
    public AuthorizationResult<UnregisterControllerResponse> Authorize(RequestContext context, UnregisterControllerRequest request) =>
        context.RequireOnCluster(AclOperation.Alter, request, WholeRequestErrors.To);

    public async ValueTask<UnregisterControllerResponse> HandleAsync(
        RequestContext context, UnregisterControllerRequest request, CancellationToken token) =>
        await controller.ExecuteAsync(context, (active, _) => active.UnregisterController(request, VoterIds()), token).WithoutHostPool();

    private IEnumerable<int> VoterIds() => quorum.Describe()?.Voters.Select(static voter => voter.Key.Id)
        ?? throw new NotLeaderException("This node does not lead the quorum.");
}
