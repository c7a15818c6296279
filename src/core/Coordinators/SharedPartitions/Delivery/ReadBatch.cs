namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>A batch that was read from the log.</summary>
/// <param name="First">First offset.</param>
/// <param name="Last">Last offset.</param>
/// <param name="HasRecords">False for the records of an aborted transaction.</param>
public readonly record struct ReadBatch(long First, long Last, bool HasRecords);
