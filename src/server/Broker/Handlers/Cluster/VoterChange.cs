using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// The common part of adding and removing a voter (KIP-853): the cluster id must match, and only the active controller makes the change.
/// </summary>
internal static class VoterChange
{
    public static ValueTask<AddRaftVoterResponse> AddAsync(
        MetadataLog log, ClusterView cluster, AddRaftVoterRequest request, CancellationToken token) => RunAsync(
        log,
        cluster,
        request.ClusterId,
        requestId => VoterMessages.FromWire(request, requestId, cluster.NodeId),
        response => VoterMessages.ToWire((AddVoterResponse)response),
        (error, message) => new AddRaftVoterResponse { ErrorCode = error, ErrorMessage = message },
        token);

    public static ValueTask<RemoveRaftVoterResponse> RemoveAsync(
        MetadataLog log, ClusterView cluster, RemoveRaftVoterRequest request, CancellationToken token) => RunAsync(
        log,
        cluster,
        request.ClusterId,
        requestId => VoterMessages.FromWire(request, requestId, cluster.NodeId),
        response => VoterMessages.ToWire((RemoveVoterResponse)response),
        (error, message) => new RemoveRaftVoterResponse { ErrorCode = error, ErrorMessage = message },
        token);

    private static async ValueTask<TResponse> RunAsync<TResponse>(
        MetadataLog log,
        ClusterView cluster,
        string? clusterId,
        Func<long, RaftMessage> buildRequest,
        Func<RaftResponse, TResponse> toResponse,
        Func<ErrorCode, string, TResponse> toErrorResponse,
        CancellationToken token)
    {
        if (clusterId is not null && clusterId != cluster.ClusterId)
        {
            return toErrorResponse(
                ErrorCode.InconsistentClusterId, $"The given id \"{clusterId}\" doesn't match the cluster id \"{cluster.ClusterId}\"");
        }

        try
        {
            return toResponse(await log.HandleRequestAsync(buildRequest).WaitAsync(token).WithoutHostPool());
        }
        catch (NotLeaderException cause)
        {
            return toErrorResponse(ErrorCode.BrokerNotAvailable, cause.Message);
        }
    }
}
