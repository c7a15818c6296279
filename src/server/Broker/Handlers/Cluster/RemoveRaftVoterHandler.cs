using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// RemoveRaftVoter (81): removes a voter from the quorum (KIP-853). INCONSISTENT_CLUSTER_ID for another cluster, UNSUPPORTED_VERSION with a
/// static quorum, VOTER_NOT_FOUND for a replica that is not a voter and for the last voter, REQUEST_TIMED_OUT while another change is in
/// progress, NOT_LEADER_OR_FOLLOWER if this node is not the leader. All versions behave the same.
/// </summary>
public sealed class RemoveRaftVoterHandler(MetadataLog log, ClusterView cluster)
    : IRequestHandler<RemoveRaftVoterRequest, RemoveRaftVoterResponse>
{
    public AuthorizationResult<RemoveRaftVoterResponse> Authorize(RequestContext context, RemoveRaftVoterRequest request) =>
        context.MayCluster(AclOperation.Alter) ? default
        : new RemoveRaftVoterResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed, ErrorMessage = RefusalText };

    public ValueTask<RemoveRaftVoterResponse> HandleAsync(
        RequestContext context, RemoveRaftVoterRequest request, CancellationToken token) =>
        VoterChange.RemoveAsync(log, cluster, request, token);
}
