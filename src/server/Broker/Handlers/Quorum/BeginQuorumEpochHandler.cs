using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>
/// BeginQuorumEpoch (53): a voter announces that it is the leader (KIP-595). INCONSISTENT_CLUSTER_ID from another cluster, INVALID_REQUEST
/// for anything but the metadata log, BROKER_NOT_AVAILABLE while this node starts or stops. Raft errors are partition errors, including
/// INCONSISTENT_VOTER_SET for a sender that is not a known voter. v1+: directory ids and the leader's endpoints (KIP-853).
/// </summary>
public sealed class BeginQuorumEpochHandler(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
    : IRequestHandler<BeginQuorumEpochRequest, BeginQuorumEpochResponse>
{
    private const short FirstVersionWithEndpoints = 1;

    private readonly QuorumRequests _quorum = new(log, cluster, endpoints);

    public AuthorizationResult<BeginQuorumEpochResponse> Authorize(RequestContext context, BeginQuorumEpochRequest request) =>
        context.MayCluster(AclOperation.ClusterAction) ? default
        : new BeginQuorumEpochResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public async ValueTask<BeginQuorumEpochResponse> HandleAsync(
        RequestContext context, BeginQuorumEpochRequest request, CancellationToken token)
    {
        RaftBeginQuorumEpochRequest? raftRequest = ElectionMessages.FromWire(request, 0, cluster.NodeId);
        var (result, leader, error) =
            await _quorum.SubmitAsync<RaftBeginQuorumEpochResponse>(context, request.ClusterId, raftRequest, token)
            .WithoutHostPool();
        if (result is null) return new() { ErrorCode = error };
        if (result.Error == RaftError.None)
        {
            endpoints.Learn(
                raftRequest!.Source,
                request.LeaderEndpoints.ToArray(static endpoint => new VoterEndpoint(endpoint.Name, endpoint.Host, endpoint.Port)));
            leader = endpoints.Find(result.LeaderId, context.ListenerName);
        }

        BeginQuorumEpochResponse response = ElectionMessages.ToWire(result);
        if (context.ApiVersion >= FirstVersionWithEndpoints && leader is not null)
        {
            response.NodeEndpoints = [new() { NodeId = result.LeaderId, Host = leader.Host, Port = (ushort)leader.Port }];
        }

        return response;
    }
}
