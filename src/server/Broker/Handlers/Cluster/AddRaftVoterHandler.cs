using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// AddRaftVoter (80): makes a controller that has caught up a voter (KIP-853). INCONSISTENT_CLUSTER_ID for another cluster,
/// UNSUPPORTED_VERSION with a static quorum, DUPLICATE_VOTER if the id is already a voter, REQUEST_TIMED_OUT if it lags or another change
/// is in progress, NOT_LEADER_OR_FOLLOWER if this node is not the leader. v1+: the response may precede the commit (KIP-1186).
/// INVALID_REQUEST for a node that is decommissioned.
/// </summary>
public sealed class AddRaftVoterHandler(MetadataLog log, ClusterView cluster) : IRequestHandler<AddRaftVoterRequest, AddRaftVoterResponse>
{
    public AuthorizationResult<AddRaftVoterResponse> Authorize(RequestContext context, AddRaftVoterRequest request) =>
        context.MayCluster(AclOperation.Alter) ? default
        : new AddRaftVoterResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed, ErrorMessage = RefusalText };

    public ValueTask<AddRaftVoterResponse> HandleAsync(RequestContext context, AddRaftVoterRequest request, CancellationToken token)
    {
        int id = request.VoterId;

        // Only a node that joins by itself (controller.quorum.auto.join.enable) does not wait for the commit.
        string? refusal = cluster.Image.IntentOf(id) == NodeIntent.Decommission
            ? $"Node {id} is being decommissioned. Stop it, or end that with kafka-broker nodes resume {id}."
            : !request.AckWhenCommitted && cluster.Image.HasLeftQuorum(id, request.VoterDirectoryId)
                ? $"Node {id} was decommissioned. Stop it, or make it a voter again with kafka-broker nodes add-voter {id}." : null;
        return refusal is null ? VoterChange.AddAsync(log, cluster, request, token)
            : new(new AddRaftVoterResponse { ErrorCode = ErrorCode.InvalidRequest, ErrorMessage = refusal });
    }
}
