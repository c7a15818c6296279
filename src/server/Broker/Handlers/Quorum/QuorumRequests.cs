using System.Net;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Quorum;

/// <summary>The common part of the handlers that pass other nodes' requests to the Raft core.</summary>
internal sealed class QuorumRequests(MetadataLog log, ClusterView cluster, QuorumEndpoints endpoints)
{
    /// <summary>Submits a request to the Raft core.</summary>
    /// <param name="context">Its listener decides which endpoint of the leader is returned.</param>
    /// <param name="clusterId">The cluster that the request names, if any.</param>
    /// <param name="request">Null when it is about anything but the metadata log.</param>
    /// <param name="bytesMax">The most bytes of records in the response.</param>
    /// <returns>The core's response and the leader's endpoint, if known; or no response and a top-level error.</returns>
    public async Task<(TResult? Response, DnsEndPoint? Leader, ErrorCode Error)> SubmitAsync<TResult>(
        RequestContext context, string? clusterId, RaftMessage? request, CancellationToken token, int bytesMax = int.MaxValue)
        where TResult : RaftResponse
    {
        if (clusterId is not null && clusterId != cluster.ClusterId) return (null, null, ErrorCode.InconsistentClusterId);
        if (request is null) return (null, null, ErrorCode.InvalidRequest);
        try
        {
            RaftResponse response = await log.HandleRequestAsync(id => request with { CorrelationId = id }, bytesMax).WaitAsync(token)
                .WithoutHostPool();
            return ((TResult)response, endpoints.Find(response.LeaderId, context.ListenerName), ErrorCode.None);
        }
        catch (NotLeaderException)
        {
            return (null, null, ErrorCode.BrokerNotAvailable);
        }
    }
}
