using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// UpdateRaftVoter (82): a voter reports its current endpoints and supported kraft.version range (KIP-853). INCONSISTENT_CLUSTER_ID for
/// another cluster, VOTER_NOT_FOUND for a replica that is not a voter, and Raft's epoch errors. Raft's responses include the leader that
/// this node knows.
/// </summary>
public sealed class UpdateRaftVoterHandler(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
    : IRequestHandler<UpdateRaftVoterRequest, UpdateRaftVoterResponse>
{
    private readonly QuorumRequests _quorum = new(log, cluster, endpoints);

    public AuthorizationResult<UpdateRaftVoterResponse> Authorize(RequestContext context, UpdateRaftVoterRequest request) =>
        context.MayCluster(AclOperation.ClusterAction) ? default
        : new UpdateRaftVoterResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public async ValueTask<UpdateRaftVoterResponse> HandleAsync(
        RequestContext context, UpdateRaftVoterRequest request, CancellationToken token)
    {
        var (response, leader, error) = await _quorum.SubmitAsync<UpdateVoterResponse>(
            context, request.ClusterId, VoterMessages.FromWire(request, 0, cluster.NodeId), token).WithoutHostPool();
        if (response is null) return new() { ErrorCode = error };
        return new()
        {
            ErrorCode = RaftErrors.ToWire(response.Error),
            CurrentLeader =
                new() { LeaderId = response.LeaderId, LeaderEpoch = response.Epoch, Host = leader?.Host ?? "", Port = leader?.Port ?? 0 },
        };
    }
}
