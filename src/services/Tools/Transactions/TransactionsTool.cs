using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Cluster;
using KafkaCompatBroker.Tools.CommandLine;
using Producer = KafkaCompatBroker.Protocol.Messages.DescribeProducersResponse.ProducerState;

namespace KafkaCompatBroker.Tools.Transactions;

/// <summary>kafka-transactions.sh: shows transactions and ends those that hang.</summary>
internal static class TransactionsTool
{
    private static readonly Option Topic = new("topic", "The topic.");
    private static readonly Option Partition = new("partition", "The partition.");
    private static readonly Option Broker = new("broker-id", "The broker to ask or to search.");

    public static readonly SubcommandTable Commands = new(
        "kafka-transactions.sh", [
            ClusterOptions.Server with { IsRequired = true }, ClusterOptions.Config,
            new("version", null, "As the first word: shows the release of Apache Kafka that this tool follows.") { Letter = 'v' },
        ],
        new Subcommand("list", "list transactions", [
            new("duration-filter", "Only those that last longer than so many ms."),
            new("transactional-id-pattern", "Only those whose id matches this regular expression (RE2)."),
        ], List),
        new Subcommand("describe", "describe the state of an active transactional-id", [
            new("transactional-id", "The id.") { IsRequired = true },
        ], Describe),
        new Subcommand("describe-producers", "describe the states of active producers for a topic partition", [
            Topic with { IsRequired = true }, Partition with { IsRequired = true }, Broker,
        ], DescribeProducers),
        new Subcommand("abort", "abort a hanging transaction (requires administrative privileges)", [
            Topic with { IsRequired = true }, Partition with { IsRequired = true },
            new("start-offset", "The first offset of the transaction."),
                new("producer-id", "For brokers before 3.0: its producer."),
            new("producer-epoch", "For brokers before 3.0."), new("coordinator-epoch", "For brokers before 3.0."),
        ], Abort),
        new Subcommand("find-hanging", "find hanging transactions", [
            Broker, Topic, Partition, new("max-transaction-timeout", "In minutes; 15 unless given."),
        ], HangingTransactions.Find),
        new Subcommand("forceTerminateTransaction", "Force abort an ongoing transaction on transactionalId", [
            new("transactionalId", "The id.") { IsRequired = true },
        ], ForceEnd))
    {
        HelpExitCode = 1,
    };

    public static int Run(ToolContext context, string[] arguments)
    {
        if (arguments is not ["-v" or "--version", ..]) return Commands.Run(context, arguments);
        context.Out.WriteLine($"{Toolbox.KafkaVersion} (Commit:{Toolbox.KafkaCommit})");
        return 0;
    }

    /// <summary>The transactions of all coordinators, each with the id of its coordinator.</summary>
    public static IEnumerable<(int Broker, ListTransactionsResponse.TransactionStateData State)> ListAll(
        ClusterClient client, ListTransactionsRequest request) =>
        client.CallAll(
                "listTransactions", request, response => (response.ErrorCode, null))
            .SelectMany(static listed => listed.Response.TransactionStates.Select(transaction => (listed.Broker, transaction)));

    /// <summary>The producers that write to partitions, by the broker that leads them unless one is named.</summary>
    public static Dictionary<TopicPartition, Producer[]> Producers(ClusterClient client, IReadOnlyCollection<TopicPartition> partitions,
        int? broker)
    {
        return client.Retry("describeProducers", () =>
        {
            Dictionary<TopicPartition, int> leaders =
                client.Leaders("describeProducers", partitions.Select(static partition => partition.Topic));
            Dictionary<TopicPartition, Producer[]> found = [];
            foreach (var group in partitions.GroupBy(partition => broker ?? leaders.GetValueOrDefault(partition, -1)))
            {
                if (group.Any(partition => !leaders.ContainsKey(partition)))
                {
                    throw new ServerErrorException(ErrorCode.UnknownTopicOrPartition);
                }

                if (group.Key < 0) throw new ServerErrorException(ErrorCode.LeaderNotAvailable);
                foreach (var topic in client.Broker(group.Key).Call(PartitionRequests.DescribeProducers(group)).Topics)
                {
                    foreach (DescribeProducersResponse.PartitionResponse result in topic.Partitions)
                    {
                        if (result.ErrorCode == ErrorCode.NotLeaderOrFollower && broker is not null)
                        {
                            throw new ToolFailure(
                                $"Failed to describe producers: broker {broker} lacks {topic.Name}-{result.PartitionIndex}");
                        }

                        if (result.ErrorCode != ErrorCode.None) throw new ServerErrorException(result.ErrorCode, result.ErrorMessage);
                        found[new TopicPartition(topic.Name, result.PartitionIndex)] = result.ActiveProducers;
                    }
                }
            }

            return found;
        });
    }

    public static TopicPartition ReadPartition(GivenOptions given) =>
        new(given.Value("topic")!, given.Int("partition")!.Value);

    private static int List(ToolContext context, GivenOptions given)
    {
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        ListTransactionsRequest request = new()
        {
            DurationFilter = given.Long("duration-filter") ?? -1,
            TransactionalIdPattern = given.Value("transactional-id-pattern"),
        };
        TextTable table = new(new("TransactionalId", 0), new("Coordinator", 0), new("ProducerId", 0), new("TransactionState", 0));
        foreach ((int broker, ListTransactionsResponse.TransactionStateData transaction) in ListAll(client, request))
        {
            table.Add(transaction.TransactionalId, $"{broker}", $"{transaction.ProducerId}", transaction.TransactionState);
        }

        table.WriteWithTabs(context);
        return 0;
    }

    private static int Describe(ToolContext context, GivenOptions given)
    {
        string id = given.Value("transactional-id")!;
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        DescribeTransactionsResponse.TransactionStateData state;
        try
        {
            state = client.CallCoordinator(
                "describeTransactions", CoordinatorKind.Transaction, id, new DescribeTransactionsRequest { TransactionalIds = [id] },
                static response => (response.TransactionStates[0].ErrorCode, null)).TransactionStates[0];
        }
        catch (ServerErrorException refusal)
        {
            throw new ToolFailure($"Failed to describe transaction state of transactional-id `{id}`: {refusal.Message}");
        }

        long start = state.TransactionStartTimeMs;
        TextTable table = new(
            new("CoordinatorId", 0), new("TransactionalId", 0), new("ProducerId", 0), new("ProducerEpoch", 0), new("TransactionState", 0),
            new("TransactionTimeoutMs", 0), new("CurrentTransactionStartTimeMs", 0), new("TransactionDurationMs", 0),
                new("TopicPartitions", 0));
        table.Add(
            $"{client.Coordinator(CoordinatorKind.Transaction, id).NodeId}", id, $"{state.ProducerId}", $"{state.ProducerEpoch}",
            state.TransactionState, $"{state.TransactionTimeoutMs}", start < 0 ? "None" : $"{start}",
            start < 0 ? "None" : $"{context.WallClockMs - start}",
            string.Join(',', state.Topics.SelectMany(static topic => topic.Partitions.Select(number => $"{topic.Topic}-{number}"))));
        table.WriteWithTabs(context);
        return 0;
    }

    private static int DescribeProducers(ToolContext context, GivenOptions given)
    {
        TopicPartition partition = ReadPartition(given);
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        TextTable table = new(
            new("ProducerId", 0), new("ProducerEpoch", 0), new("LatestCoordinatorEpoch", 0), new("LastSequence", 0),
                new("LastTimestamp", 0),
            new("CurrentTransactionStartOffset", 0));
        foreach (Producer producer in Producers(client, [partition], given.Int("broker-id"))[partition])
        {
            table.Add(
                $"{producer.ProducerId}", $"{producer.ProducerEpoch}", $"{producer.CoordinatorEpoch}", $"{producer.LastSequence}",
                    $"{producer.LastTimestamp}",
                producer.CurrentTxnStartOffset < 0 ? "None" : $"{producer.CurrentTxnStartOffset}");
        }

        table.WriteWithTabs(context);
        return 0;
    }

    private static int Abort(ToolContext context, GivenOptions given)
    {
        TopicPartition partition = ReadPartition(given);
        long? start = given.Long("start-offset");
        long? id = given.Long("producer-id");
        if (start is null && id is null)
        {
            throw new ToolFailure(
                "The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with "
                    + "--producer-id, "
                + "--producer-epoch, and --coordinator-epoch (for older brokers)");
        }

        int? epoch = given.Int("producer-epoch");
        int? coordinatorEpoch = given.Int("coordinator-epoch");
        if (epoch is < short.MinValue or > short.MaxValue) throw new UsageException($"argument --producer-epoch: {epoch} is out of range");
        using ClusterClient client = ClusterOptions.Connect(context, given, $"abort a transaction in {partition}");
        Producer producer = start is null
            ? new Producer
            {
                ProducerId = id!.Value,
                ProducerEpoch = epoch ?? throw new ToolFailure("Missing required argument --producer-epoch"),
                CoordinatorEpoch = coordinatorEpoch ?? throw new ToolFailure("Missing required argument --coordinator-epoch"),
            }
            : Array.Find(Producers(client, [partition], null)[partition], active => start >= 0 && active.CurrentTxnStartOffset == start)
                ?? throw new ToolFailure($"Could not find any open transactions starting at offset {start} on partition {partition}");
        if (producer.ProducerId != (id ?? producer.ProducerId) || producer.ProducerEpoch != (epoch ?? producer.ProducerEpoch))
        {
            throw new ToolFailure(
                $"The transaction at offset {start} has --producer-id {producer.ProducerId} --producer-epoch {producer.ProducerEpoch}");
        }

        WriteTxnMarkersRequest request = new()
        {
            Markers =
            [
                new WriteTxnMarkersRequest.WritableTxnMarker
                {
                    ProducerId = producer.ProducerId,
                    ProducerEpoch = (short)producer.ProducerEpoch,
                    CoordinatorEpoch = Math.Max(0, producer.CoordinatorEpoch),
                    TransactionResult = false,
                    Topics =
                        [new WriteTxnMarkersRequest.WritableTxnMarkerTopic { Name = partition.Topic,
                            PartitionIndexes = [partition.Partition] }],
                },
            ],
        };
        int leader =
            client.Leaders("writeTxnMarkers", [partition.Topic]).TryGetValue(partition, out int known)
            ? known
            : throw new ServerErrorException(ErrorCode.UnknownTopicOrPartition);
        client.CallBroker(
            "writeTxnMarkers", leader, request, static response => (response.Markers[0].Topics[0].Partitions[0].ErrorCode, null));
        return 0;
    }

    private static int ForceEnd(ToolContext context, GivenOptions given)
    {
        string id = given.Value("transactionalId")!;
        using ClusterClient client = ClusterOptions.Connect(context, given, $"abort the transaction of {id} and fence its producer");
        // InitProducerId fences the old producer: the coordinator aborts its open transaction.
        client.CallCoordinator(
            "fenceProducers", CoordinatorKind.Transaction, id, new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 1 },
            static response => (response.ErrorCode, null));
        return 0;
    }
}
