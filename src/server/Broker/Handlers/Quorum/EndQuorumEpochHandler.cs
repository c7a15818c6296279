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
/// EndQuorumEpoch (54): the leader resigns and names its preferred successors (KIP-595). INCONSISTENT_CLUSTER_ID from another cluster,
/// INVALID_REQUEST for anything but the metadata log, BROKER_NOT_AVAILABLE while this node starts or stops. Raft errors are partition
/// errors, including INCONSISTENT_VOTER_SET for a sender that is not a known voter. v1+: directory ids of the successors (KIP-853).
/// </summary>
public sealed class EndQuorumEpochHandler(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
    : IRequestHandler<EndQuorumEpochRequest, EndQuorumEpochResponse>
{
    private const short FirstVersionWithEndpoints = 1;

    private readonly QuorumRequests _quorum = new(log, cluster, endpoints);

    public AuthorizationResult<EndQuorumEpochResponse> Authorize(RequestContext context, EndQuorumEpochRequest request) =>
        context.MayCluster(AclOperation.ClusterAction) ? default
        : new EndQuorumEpochResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public async ValueTask<EndQuorumEpochResponse> HandleAsync(
        RequestContext context, EndQuorumEpochRequest request, CancellationToken token)
    {
        RaftEndQuorumEpochRequest? raftRequest = ElectionMessages.FromWire(request, 0, cluster.NodeId);
        var (result, leader, error) = await _quorum.SubmitAsync<RaftEndQuorumEpochResponse>(context, request.ClusterId, raftRequest, token)
            .WithoutHostPool();
        if (result is null) return new() { ErrorCode = error };
        EndQuorumEpochResponse response = ElectionMessages.ToWire(result);
        if (context.ApiVersion >= FirstVersionWithEndpoints && leader is not null)
        {
            response.NodeEndpoints = [new() { NodeId = result.LeaderId, Host = leader.Host, Port = (ushort)leader.Port }];
        }

        return response;
    }
}
