using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Finds the open transactions at which a group stands, and names them as far as the user may describe them.</summary>
internal static class OpenTransactions
{
    private static readonly OffsetListing Stable = new() { IsReadCommitted = true, TimeoutMs = ClusterLink.ChangeTimeoutMs };

    public static async Task<Dictionary<TopicPartition, JsonObject>> FindAsync(
        ClusterLink link, ClusterSnapshot snapshot, IEnumerable<GroupPosition> positions, long wallClockMs)
    {
        GroupPosition[] behind = [.. positions.Where(static position => position.Lag + position.OlderLag > 0)];
        var stableEnds = await link.OptionalBrokers.FindOffsetsAsync(behind.Select(static at => at.Partition), OffsetListing.Latest, Stable)
            .WithoutHostPool();

        // A group that has committed beyond the last stable offset reads uncommitted records, and does not wait.
        GroupPosition[] waiting =
        [
            .. behind.Where(at => stableEnds.TryGetValue(at.Partition.Key, out long stable)
                && stable <= at.Next && stable >= (at.Committed ?? 0) && stable < at.Log?.End),
        ];
        Dictionary<TopicPartition, long> producers = await FindProducersAsync(link, waiting).WithoutHostPool();
        var transactions = (await Task.WhenAll(snapshot.Cluster.Brokers
            .Where(broker => producers.Count > 0 && !broker.IsFenced && !snapshot.Unresponsive.Contains(broker.BrokerId))
            .ToArray(broker => DescribeAsync(link, broker.BrokerId, [.. producers.Values.Distinct()]))).WithoutHostPool())
            .SelectMany(static described => described).ToLookup(static transaction => transaction.ProducerId);
        return waiting.ToDictionary(static at => at.Partition.Key, at =>
        {
            long? producer = producers.TryGetValue(at.Partition.Key, out long id) ? id : null;
            var transaction = transactions[producer ?? -1].FirstOrDefault(static found => found.TransactionStartTimeMs >= 0);
            return new JsonObject
            {
                ["offset"] = stableEnds[at.Partition.Key],
                ["producerId"] = producer,
                ["transactionalId"] = transaction?.TransactionalId,
                ["ageMs"] = transaction is not null ? Math.Max(0, wallClockMs - transaction.TransactionStartTimeMs)
                    : at.Committed is null ? null : at.LagMs,
            };
        });
    }

    /// <summary>For each partition, the producer of its oldest open transaction.</summary>
    private static async Task<Dictionary<TopicPartition, long>> FindProducersAsync(ClusterLink link, GroupPosition[] waiting)
    {
        DescribeProducersResponse?[] responses = await Task.WhenAll(
            waiting.GroupBy(static at => at.Partition.Leader, static at => at.Partition.Key)
                .ToArray(led => link.TrySendAsync(PartitionRequests.DescribeProducers(led), led.Key))).WithoutHostPool();
        return new(
            from topic in responses.SelectMany(static response => response?.Topics ?? [])
            from partition in topic.Partitions
            let oldest = partition.ActiveProducers.Where(static each => each.CurrentTxnStartOffset >= 0)
                .MinBy(static each => each.CurrentTxnStartOffset)
            where oldest is not null
            select KeyValuePair.Create(new TopicPartition(topic.Name, partition.PartitionIndex), oldest.ProducerId));
    }

    private static async Task<DescribeTransactionsResponse.TransactionStateData[]> DescribeAsync(
        ClusterLink link, int broker, long[] producers)
    {
        var listed = await link.TrySendAsync(new ListTransactionsRequest { ProducerIdFilters = producers }, broker).WithoutHostPool();
        if (listed is not { TransactionStates.Length: > 0 }) return [];
        string[] ids = listed.TransactionStates.ToArray(static transaction => transaction.TransactionalId);
        var described = await link.TrySendAsync(new DescribeTransactionsRequest { TransactionalIds = ids }, broker).WithoutHostPool();
        return [.. (described?.TransactionStates ?? []).Where(static transaction => transaction.ErrorCode == ErrorCode.None)];
    }
}
