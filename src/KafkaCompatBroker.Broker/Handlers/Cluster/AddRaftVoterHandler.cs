using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// AddRaftVoter (80): makes a controller that has caught up a voter (KIP-853). INCONSISTENT_CLUSTER_ID for another cluster,
/// UNSUPPORTED_VERSION with a static quorum, DUPLICATE_VOTER if the id is already a voter, REQUEST_TIMED_OUT if it lags or another change
/// is in progress, NOT_LEADER_OR_FOLLOWER if this node is not the leader. v1+: the response may precede the commit (KIP-1186).
/// </summary>
public sealed class AddRaftVoterHandler(MetadataLog log, ClusterView cluster) : IRequestHandler<AddRaftVoterRequest, AddRaftVoterResponse>
{
    public AuthorizationResult<AddRaftVoterResponse> Authorize(RequestContext context, AddRaftVoterRequest request) =>
        context.MayCluster(AclOperation.Alter) ? default
        : new AddRaftVoterResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed, ErrorMessage = RefusalText };

    public ValueTask<AddRaftVoterResponse> HandleAsync(RequestContext context, AddRaftVoterRequest request, CancellationToken token) =>
        VoterChange.RunAsync(
        log,
        cluster,
        request.ClusterId,
        requestId => VoterMessages.FromWire(request, requestId, cluster.NodeId),
        response => VoterMessages.ToWire((AddVoterResponse)response),
        (error, message) => new AddRaftVoterResponse { ErrorCode = error, ErrorMessage = message },
        token);
}
