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
/// Fetch (1) on a controller: nodes replicate the metadata log, the only partition here (KIP-595). INVALID_REQUEST for any other partition,
/// INCONSISTENT_CLUSTER_ID for a node of another cluster. A fetch with no new data waits. A diverging follower gets the diverging epoch
/// (KIP-595), and one below the log start offset gets a snapshot id (KIP-630). v16+: the leader's endpoint (KIP-853); v18+: a follower with
/// a stale high watermark gets a response at once (KIP-1166).
/// </summary>
public sealed class MetadataFetchHandler(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
    : IRequestHandler<FetchRequest, FetchResponse>
{
    private const short FirstVersionWithEndpoints = 16;

    private readonly QuorumRequests _quorum = new(log, cluster, endpoints);

    public AuthorizationResult<FetchResponse> Authorize(RequestContext context, FetchRequest request) =>
        context.MayCluster(AclOperation.ClusterAction) ? default
        : new FetchResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public async ValueTask<FetchResponse> HandleAsync(RequestContext context, FetchRequest request, CancellationToken token)
    {
        context.Quota?.ExemptTime();
        context.IsOfFollower = true;
        RaftFetchRequest? raftRequest = FetchMessages.FromWire(request, context.ApiVersion, 0, cluster.NodeId);
        var (result, leader, error) = await _quorum.SubmitAsync<RaftFetchResponse>(
            context, request.ClusterId, raftRequest, token, request.MaxBytes).WithoutHostPool();
        if (result is null) return new() { ErrorCode = error };
        FetchResponse response = FetchMessages.ToWire(result, log.StartOffset);
        if (context.ApiVersion >= FirstVersionWithEndpoints && leader is not null)
        {
            response.NodeEndpoints = [new() { NodeId = result.LeaderId, Host = leader.Host, Port = (ushort)leader.Port }];
        }

        return response;
    }
}
