using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>The transaction coordinator's result for a producer's request.</summary>
/// <param name="Error">The error, or none.</param>
/// <param name="ProducerId">Id to use from now on; -1 with an error, or when the request returns none.</param>
/// <param name="ProducerEpoch">Epoch to use from now on; -1 likewise.</param>
public sealed record ProducerResult(
    ErrorCode Error, long ProducerId = TransactionState.NoProducerId, short ProducerEpoch = TransactionState.NoProducerEpoch)
{
    /// <summary>Nothing was done: the caller must repeat the command with a newly allocated producer id.</summary>
    public bool NeedsProducerId { get; init; }

    /// <summary>See <see cref="NeedsProducerId"/>.</summary>
    public static ProducerResult WithoutProducerId { get; } = new(ErrorCode.None) { NeedsProducerId = true };
}

/// <summary>Which partitions are part of the open transaction.</summary>
/// <param name="Error">An error for the whole request; None when each partition has its own result.</param>
/// <param name="Missing">Partitions that are not part of it: TRANSACTION_ABORTABLE.</param>
public sealed record VerificationResult(ErrorCode Error, IReadOnlyCollection<TopicPartition> Missing);
