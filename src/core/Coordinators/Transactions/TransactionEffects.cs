using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>
/// A request to write a transaction's markers to its partitions, however long that takes, and then call <see
/// cref="TransactionShard.MarkersWritten"/>. It is repeated until then; a receiver that is already writing the markers ignores the
/// repetition.
/// </summary>
/// <param name="Producer">The transaction; its epoch is that of the markers.</param>
/// <param name="IsCommit">Commit or abort.</param>
/// <param name="CoordinatorEpoch">Leader epoch of the shard; partitions refuse markers of older ones.</param>
/// <param name="TransactionVersion">From 2 on, partitions refuse a marker whose epoch is not above that of the records (KIP-1228).</param>
/// <param name="DecidedMs">When the outcome was decided, Unix milliseconds; distinguishes transactions of the same epoch.</param>
/// <param name="Partitions">Where the transaction may have records.</param>
public sealed record WriteMarkers(
    ProducerClaim Producer, bool IsCommit, int CoordinatorEpoch, short TransactionVersion, long DecidedMs,
    IReadOnlyList<TopicPartition> Partitions)
        : ShardEffect;

/// <summary>
/// A transaction has timed out in the last epoch of its producer id, and must be aborted with a new id through <see
/// cref="TransactionShard.AbortOverdue(ShardStep, AbortWithNewId, long, Reply{ProducerResult})"/>. The effect is repeated until that is
/// done.
/// </summary>
/// <param name="Producer">The transaction.</param>
/// <param name="StartedMs">When it began, Unix milliseconds; distinguishes transactions of the same epoch.</param>
public sealed record AbortWithNewId(ProducerClaim Producer, long StartedMs) : ShardEffect;

/// <summary>A transaction was aborted because it had timed out. This is only logged.</summary>
public sealed record TransactionTimedOut(string TransactionalId) : ShardEffect;
