using System.Net;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>What the requests of other nodes to the Raft core have in common.</summary>
internal sealed class QuorumRequests(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
{
    /// <summary>Puts a request to the core.</summary>
    /// <param name="clusterId">The cluster that the request names, if any.</param>
    /// <param name="request">Null when it is about anything but the metadata log.</param>
    /// <param name="token">Gives up waiting.</param>
    /// <param name="bytesMax">Most bytes of records in the answer.</param>
    /// <returns>The core's answer and where its leader listens, if that is known; or no answer, and the error of the request.</returns>
    public async Task<(TAnswer? Answer, DnsEndPoint? Leader, ErrorCode Error)> AskAsync<TAnswer>(
        string? clusterId, RaftMessage? request, CancellationToken token, int bytesMax = int.MaxValue)
        where TAnswer : RaftResponse
    {
        if (clusterId is not null && clusterId != cluster.ClusterId) return (null, null, ErrorCode.InconsistentClusterId);
        if (request is null) return (null, null, ErrorCode.InvalidRequest);
        try
        {
            RaftResponse answer = await log.AskAsync(id => request with { CorrelationId = id }, bytesMax).WaitAsync(token)
                .ConfigureAwait(false);
            return ((TAnswer)answer, endpoints.Find(answer.LeaderId), ErrorCode.None);
        }
        catch (NotLeaderException)
        {
            return (null, null, ErrorCode.BrokerNotAvailable);
        }
    }
}
