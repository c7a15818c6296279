using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// Fetch (1) on a controller: nodes follow the metadata log, which is the only partition here (KIP-595); INVALID_REQUEST for anything else,
/// INCONSISTENT_CLUSTER_ID for a node of another cluster. An answer with nothing new waits for something to come. Logs that differ are
/// told where (KIP-595), a follower below the log's start gets the snapshot's id (KIP-630). v16+: where the leader listens (KIP-853);
/// v18+: a follower that knows a lower high watermark is answered at once (KIP-1166).
/// </summary>
public sealed class FetchHandler(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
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
        RaftFetchRequest? asked = FetchMessages.FromWire(request, context.ApiVersion, 0, cluster.NodeId);
        var (answer, leader, error) = await _quorum.AskAsync<RaftFetchResponse>(request.ClusterId, asked, token, request.MaxBytes)
            .ConfigureAwait(false);
        if (answer is null) return new() { ErrorCode = error };
        FetchResponse response = FetchMessages.ToWire(answer, log.StartOffset);
        if (context.ApiVersion >= FirstVersionWithEndpoints && leader is not null)
            response.NodeEndpoints = [new() { NodeId = answer.LeaderId, Host = leader.Host, Port = (ushort)leader.Port }];
        return response;
    }
}
