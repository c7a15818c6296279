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
/// FetchSnapshot (59): a node whose fetch offset is no longer in the metadata log fetches a snapshot in chunks (KIP-630).
/// INCONSISTENT_CLUSTER_ID for another cluster, INVALID_REQUEST for anything but the metadata log, BROKER_NOT_AVAILABLE while this node
/// starts or stops; SNAPSHOT_NOT_FOUND and POSITION_OUT_OF_RANGE are partition errors. v1+: the replica's directory id and the leader's
/// endpoint (KIP-853).
/// </summary>
public sealed class FetchSnapshotHandler(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
    : IRequestHandler<FetchSnapshotRequest, FetchSnapshotResponse>
{
    private const short FirstVersionWithEndpoints = 1;

    private readonly QuorumRequests _quorum = new(log, cluster, endpoints);

    public AuthorizationResult<FetchSnapshotResponse> Authorize(RequestContext context, FetchSnapshotRequest request) =>
        context.MayCluster(AclOperation.ClusterAction) ? default
        : new FetchSnapshotResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public async ValueTask<FetchSnapshotResponse> HandleAsync(RequestContext context, FetchSnapshotRequest request, CancellationToken token)
    {
        RaftFetchSnapshotRequest? raftRequest = SnapshotMessages.FromWire(request, 0, cluster.NodeId);
        var (result, leader, error) = await _quorum.SubmitAsync<RaftFetchSnapshotResponse>(
            context, request.ClusterId, raftRequest, token, request.MaxBytes).WithoutHostPool();
        if (result is null) return new() { ErrorCode = error };
        FetchSnapshotResponse response = SnapshotMessages.ToWire(result);
        if (context.ApiVersion >= FirstVersionWithEndpoints && leader is not null)
        {
            response.NodeEndpoints = [new() { NodeId = result.LeaderId, Host = leader.Host, Port = (ushort)leader.Port }];
        }

        return response;
    }
}
