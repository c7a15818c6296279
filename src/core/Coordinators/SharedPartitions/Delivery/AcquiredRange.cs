namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>A range of consecutive records that a member has acquired.</summary>
/// <param name="First">First offset.</param>
/// <param name="Last">Last offset.</param>
/// <param name="DeliveryCount">How often they were delivered, this time included.</param>
public readonly record struct AcquiredRange(long First, long Last, short DeliveryCount);
