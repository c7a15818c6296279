namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>A record that a group has given up and that is not in its dead-letter topic yet (KIP-1191).</summary>
/// <param name="Offset">The record.</param>
/// <param name="DeliveryCount">How often it was delivered.</param>
/// <param name="IsRejected">Whether a member rejected it; otherwise it was delivered too often.</param>
public readonly record struct DeadLetter(long Offset, short DeliveryCount, bool IsRejected);
