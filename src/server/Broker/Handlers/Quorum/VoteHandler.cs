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
/// Vote (52): a candidate requests this node's vote (KIP-595). INCONSISTENT_CLUSTER_ID from another cluster, INVALID_REQUEST for anything
/// but the metadata log, BROKER_NOT_AVAILABLE while this node starts or stops; Raft errors are partition errors. v1+: directory ids and the
/// leader's endpoint (KIP-853); v2+: pre-vote (KIP-996).
/// </summary>
public sealed class VoteHandler(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
    : IRequestHandler<VoteRequest, VoteResponse>
{
    private const short FirstVersionWithEndpoints = 1;

    private readonly QuorumRequests _quorum = new(log, cluster, endpoints);

    public AuthorizationResult<VoteResponse> Authorize(RequestContext context, VoteRequest request) =>
        context.MayCluster(AclOperation.ClusterAction) ? default
        : new VoteResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public async ValueTask<VoteResponse> HandleAsync(RequestContext context, VoteRequest request, CancellationToken token)
    {
        RaftVoteRequest? raftRequest = ElectionMessages.FromWire(request, 0, cluster.NodeId);
        var (result, leader, error) = await _quorum.SubmitAsync<RaftVoteResponse>(context, request.ClusterId, raftRequest, token)
            .WithoutHostPool();
        if (result is null) return new() { ErrorCode = error };
        VoteResponse response = ElectionMessages.ToWire(result);
        if (context.ApiVersion >= FirstVersionWithEndpoints && leader is not null)
        {
            response.NodeEndpoints = [new() { NodeId = result.LeaderId, Host = leader.Host, Port = (ushort)leader.Port }];
        }

        return response;
    }
}
