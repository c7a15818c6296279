using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>Transactions and producer ids.</summary>
public static class TransactionDefinitions
{
    public static readonly ConfigDefinition<int> ProducerIdExpirationCheckIntervalMs =
        new("producer.id.expiration.check.interval.ms", "600000", Low, ReadOnly, AtLeast(1)) { IsInternal = true };
    public static readonly ConfigDefinition<int> ProducerIdExpirationMs =
        new("producer.id.expiration.ms", "86400000", Low, ClusterWide, AtLeast(1));
    public static readonly ConfigDefinition<int> TransactionAbortTimedOutTransactionCleanupIntervalMs =
        new("transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> TransactionMaxTimeoutMs =
        new("transaction.max.timeout.ms", "900000", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<bool> TransactionPartitionVerificationEnable =
        new("transaction.partition.verification.enable", "true", Low, ClusterWide, null);
    public static readonly ConfigDefinition<int> TransactionRemoveExpiredTransactionCleanupIntervalMs =
        new("transaction.remove.expired.transaction.cleanup.interval.ms", "3600000", Low, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> TransactionStateLogLoadBufferSize =
        new("transaction.state.log.load.buffer.size", "5242880", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> TransactionStateLogNumPartitions =
        new("transaction.state.log.num.partitions", "50", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<short> TransactionStateLogReplicationFactor =
        new("transaction.state.log.replication.factor", "3", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<bool> TransactionTwoPhaseCommitEnable =
        new("transaction.two.phase.commit.enable", "false", Low, ReadOnly, null);
    public static readonly ConfigDefinition<int> TransactionalIdExpirationMs =
        new("transactional.id.expiration.ms", "604800000", High, ReadOnly, AtLeast(1));

    internal static readonly ConfigDefinition[] All =
    [
        ProducerIdExpirationCheckIntervalMs, ProducerIdExpirationMs, TransactionAbortTimedOutTransactionCleanupIntervalMs,
        TransactionMaxTimeoutMs, TransactionPartitionVerificationEnable, TransactionRemoveExpiredTransactionCleanupIntervalMs,
        TransactionStateLogLoadBufferSize, TransactionStateLogNumPartitions, TransactionStateLogReplicationFactor,
        TransactionTwoPhaseCommitEnable, TransactionalIdExpirationMs,
        new("add.partitions.to.txn.retry.backoff.max.ms", ConfigType.Int, "100", High, ReadOnly, AtLeast(0)),
        new("add.partitions.to.txn.retry.backoff.ms", ConfigType.Int, "20", High, ReadOnly, AtLeast(1)),
        new("transaction.state.log.min.isr", ConfigType.Int, "2", High, ReadOnly, AtLeast(1)),
        new("transaction.state.log.segment.bytes", ConfigType.Int, "104857600", High, ReadOnly, AtLeast(1)),
    ];
}
