using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>
/// Finds the partitions led here with a transaction that is older than any may be, and that no coordinator has open. The age alone is no
/// proof, because producers choose their timestamps.
/// </summary>
internal sealed class HangingTransactions(PartitionHost host, ClusterView cluster, PeerListener listener, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public async Task<TopicPartition[]> FindAsync()
    {
        List<Open> old = FindOld();
        if (old.Count == 0
            || await ListOpenAsync([.. old.Select(static open => open.ProducerId).Distinct()]).WithoutHostPool() is not { } known)
        {
            return [];
        }

        // A transaction may have ended before its coordinator was asked.
        return [.. FindOld().Where(open => old.Contains(open) && !known.Contains(open.ProducerId)).Select(static open => open.Name)
            .Distinct()];
    }

    private List<Open> FindOld()
    {
        long limitMs = time.GetUtcNow().ToUnixTimeMilliseconds() - cluster.BrokerValues()
            .Get(TransactionDefinitions.TransactionMaxTimeoutMs);
        MetadataImage image = cluster.Image;
        List<Open> found = [];

        // The transactions of a topic that is being copied belong to another cluster.
        foreach (Partition partition in host.Partitions.Where(
            partition => partition.Report().IsLeader && image.CopiedFrom(partition.TopicId) is null))
        {
            foreach (var producer in partition.Log.Producers.Active())
            {
                if (producer.TransactionFirstOffset < 0 || producer.TimestampMs >= limitMs) continue;
                found.Add(new(partition.Name, producer.ProducerId, producer.TransactionFirstOffset));
            }
        }

        return found;
    }

    /// <returns>Those of the producers that have a transaction; null if a broker does not say.</returns>
    private async Task<HashSet<long>?> ListOpenAsync(long[] producerIds)
    {
        using PeerConnections peers = new(listener, $"broker-{cluster.NodeId}-doctor", () => cluster.Image);
        ListTransactionsRequest request = new()
        {
            ProducerIdFilters = producerIds,
            StateFilters = ["Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"],
        };
        HashSet<long> open = [];
        try
        {
            // ListTransactions leaves out the ids that this broker's principal may not describe, without an error.
            var probe = await peers.CallAsync(
                cluster.NodeId, new DescribeTransactionsRequest { TransactionalIds = ["kafka-broker-doctor"] }, Timeout).WithoutHostPool();
            if (probe.TransactionStates is [{ ErrorCode: ErrorCode.TransactionalIdAuthorizationFailed }]) return null;
            foreach (int id in cluster.Image.Brokers.Keys.Where(cluster.Image.IsAlive))
            {
                var response = await peers.CallAsync(id, request, Timeout).WithoutHostPool();
                if (response.ErrorCode != ErrorCode.None) return null;
                open.UnionWith(response.TransactionStates.Select(static transaction => transaction.ProducerId));
            }
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return null;
        }

        return open;
    }

    private sealed record Open(TopicPartition Name, long ProducerId, long FirstOffset);
}
