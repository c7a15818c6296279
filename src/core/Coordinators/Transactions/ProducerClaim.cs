namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>The identity that a producer presents in a request.</summary>
/// <param name="ProducerId">The id that the coordinator gave it.</param>
/// <param name="ProducerEpoch">The epoch that the coordinator gave it.</param>
public readonly record struct ProducerClaim(string TransactionalId, long ProducerId, short ProducerEpoch);
