using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Cluster;
using KafkaCompatBroker.Tools.CommandLine;
using Producer = KafkaCompatBroker.Protocol.Messages.DescribeProducersResponse.ProducerState;

namespace KafkaCompatBroker.Tools.Transactions;

/// <summary>
/// Finds transactions that are open in a partition although no coordinator knows of them: they will never end by themselves.
/// </summary>
internal static class HangingTransactions
{
    private const int TimeoutMinutes = 15;
    private const int MinuteMs = 60_000;

    public static int Find(ToolContext context, GivenOptions given)
    {
        if (!given.Has("topic") && !given.Has("broker-id"))
        {
            throw new ToolFailure("The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search");
        }

        if (given.Has("partition") && !given.Has("topic"))
        {
            throw new ToolFailure("The --partition argument requires --topic to be provided");
        }

        long limitMs = (given.Long("max-transaction-timeout") ?? TimeoutMinutes) * MinuteMs;
        int? broker = given.Int("broker-id");
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        List<TopicPartition> partitions = given.Has("partition") ? [TransactionsTool.ReadPartition(given)]
            : [.. client.Metadata("describeTopics", given.Value("topic") is { } topic ? [topic] : null).Topics
                .SelectMany(topic => topic.Partitions
                .Where(partition => broker is null || partition.ReplicaNodes.Contains(broker.Value))
                .Select(partition => new TopicPartition(topic.Name!, partition.PartitionIndex)))];
        if (given.Value("topic") is { } name && client.Partitions([name]).Count == 0)
        {
            throw new ToolFailure($"Failed to describe topic {name}: {ErrorCode.UnknownTopicOrPartition.Text()}");
        }

        long wallClockMs = context.WallClockMs;
        TextTable table = new(
            new("Topic", 0), new("Partition", 0), new("ProducerId", 0), new("ProducerEpoch", 0), new("CoordinatorEpoch", 0),
                new("StartOffset", 0),
            new("LastTimestamp", 0), new("Duration(min)", 0));
        foreach ((TopicPartition partition, Producer producerState) in FindIn(client, partitions, broker, wallClockMs - limitMs))
        {
            table.Add(
                partition.Topic, $"{partition.Partition}", $"{producerState.ProducerId}", $"{producerState.ProducerEpoch}",
                $"{producerState.CoordinatorEpoch}", $"{producerState.CurrentTxnStartOffset}", $"{producerState.LastTimestamp}",
                $"{(wallClockMs - producerState.LastTimestamp) / MinuteMs}");
        }

        table.WriteWithTabs(context);
        return 0;
    }

    /// <summary>The hanging transactions whose last record is older than a time, as the leaders or one broker know them.</summary>
    public static List<(TopicPartition Partition, Producer Producer)> FindIn(
        ClusterClient client, List<TopicPartition> partitions, int? broker, long beforeMs)
    {
        List<(TopicPartition Partition, Producer Producer)> open =
        [
            .. TransactionsTool.Producers(client, partitions, broker).SelectMany(entry => entry.Value
                .Where(producer => producer.CurrentTxnStartOffset >= 0 && producer.LastTimestamp < beforeMs)
                .Select(producer => (entry.Key, producer))),
        ];
        HashSet<(long Producer, TopicPartition Partition)> known = open.Count == 0 ? [] : Known(client, open);
        return open.FindAll(transaction => !known.Contains((transaction.Producer.ProducerId, transaction.Partition)));
    }

    /// <summary>The open transactions that a coordinator will end.</summary>
    private static HashSet<(long Producer, TopicPartition Partition)> Known(
        ClusterClient client, List<(TopicPartition Partition, Producer Producer)> open)
    {
        HashSet<(long Producer, TopicPartition Partition)> known = [];
        ListTransactionsRequest request =
            new() { ProducerIdFilters = [.. open.Select(static transaction => transaction.Producer.ProducerId).Distinct()] };
        foreach ((int _, ListTransactionsResponse.TransactionStateData transaction) in TransactionsTool.ListAll(client, request))
        {
            DescribeTransactionsResponse.TransactionStateData state =
                client.CallCoordinator(
                    "describeTransactions", CoordinatorKind.Transaction, transaction.TransactionalId,
                    new DescribeTransactionsRequest { TransactionalIds = [transaction.TransactionalId] },
                static response => response.TransactionStates[0].ErrorCode is not ErrorCode.TransactionalIdNotFound and var error
                    ? (error, null) : default).TransactionStates[0];
            foreach (DescribeTransactionsResponse.TopicData topic in state.Topics)
            {
                foreach (int partition in topic.Partitions) known.Add((transaction.ProducerId, new TopicPartition(topic.Topic, partition)));
            }
        }

        return known;
    }
}
