namespace KafkaCompatBroker.Broker.Coordinators.Transactions;

/// <summary>The end of a transaction in one partition.</summary>
/// <param name="ProducerEpoch">The producer's epoch; one older than the log's is rejected with INVALID_PRODUCER_EPOCH.</param>
/// <param name="CoordinatorEpoch">
/// The leader epoch of the transaction coordinator; an older one is rejected with TRANSACTION_COORDINATOR_FENCED.
/// </param>
/// <param name="IsCommit">False aborts.</param>
/// <param name="TransactionVersion">
/// From version 2 on, the marker's epoch must be above that of the records (KIP-1228), else INVALID_PRODUCER_EPOCH.
/// </param>
public readonly record struct TransactionMarker(
    long ProducerId, short ProducerEpoch, int CoordinatorEpoch, bool IsCommit, short TransactionVersion = 0);
