namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>Records in a row that a member has got.</summary>
/// <param name="First">First offset.</param>
/// <param name="Last">Last offset.</param>
/// <param name="DeliveryCount">How often they were delivered, this time included.</param>
public readonly record struct AcquiredRange(long First, long Last, short DeliveryCount);
