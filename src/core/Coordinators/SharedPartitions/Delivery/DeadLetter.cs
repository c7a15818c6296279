namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>A record that is being archived and is not in the group's dead-letter topic yet (KIP-1191).</summary>
/// <param name="Offset">The record.</param>
/// <param name="DeliveryCount">How often it was delivered.</param>
/// <param name="IsRejected">Whether a member rejected it; otherwise it reached the delivery count limit.</param>
public readonly record struct DeadLetter(long Offset, short DeliveryCount, bool IsRejected);
