using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Broker.Handlers.Transactions;

/// <summary>Registers the transaction handlers.</summary>
public sealed class TransactionHandlers(
    TransactionServices transactions, CoordinatorRuntime<GroupShard> groups, PartitionHost partitions, ClusterView cluster)
{
    /// <summary>Registers the transaction APIs for producers, brokers and operators.</summary>
    public HandlerTable AddToBroker(HandlerTable table) => table
        .Add(new InitProducerIdHandler(transactions.Coordinator, cluster.BrokerValues().Get(ServerDefinitions.UnstableApiVersionsEnable)))
        .Add(new AddPartitionsToTxnHandler(transactions.Coordinator, cluster))
        .Add(new AddOffsetsToTxnHandler(transactions.Coordinator, cluster))
        .Add(new TxnOffsetCommitHandler(groups, partitions, transactions.Verifier))
        .Add(new EndTxnHandler(transactions.Coordinator))
        .Add(new WriteTxnMarkersHandler(transactions.Markers))
        .Add(new HoldCommitsHandler(transactions.Coordinator, cluster, transactions.Time))
        .Add(new DescribeTransactionsHandler(transactions.Coordinator))
        .Add(new ListTransactionsHandler(transactions.Coordinator));
}
