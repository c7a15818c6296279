using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Broker.Handlers.Cluster;

/// <summary>
/// The common part of adding and removing a voter (KIP-853): the cluster id must match, and only the active controller makes the change.
/// </summary>
internal static class VoterChange
{
    public static async ValueTask<TResponse> RunAsync<TResponse>(
        MetadataLog log,
        ClusterView cluster,
        string? clusterId,
        Func<long, RaftMessage> ask,
        Func<RaftResponse, TResponse> answered,
        Func<ErrorCode, string, TResponse> refused,
        CancellationToken token)
    {
        if (clusterId is not null && clusterId != cluster.ClusterId)
        {
            return refused(
                ErrorCode.InconsistentClusterId, $"The given id \"{clusterId}\" doesn't match the cluster id \"{cluster.ClusterId}\"");
        }

        try
        {
            return answered(await log.AskAsync(ask).WaitAsync(token).ConfigureAwait(false));
        }
        catch (NotLeaderException cause)
        {
            return refused(ErrorCode.BrokerNotAvailable, cause.Message);
        }
    }
}
