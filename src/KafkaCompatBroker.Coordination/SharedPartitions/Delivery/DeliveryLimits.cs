namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>What a share group's properties say about delivery.</summary>
/// <param name="RecordLocks">Records of a partition that may be on their way at the same time.</param>
/// <param name="Deliveries">How often a record is delivered before it is given up.</param>
/// <param name="LockMs">How long a member may keep a record.</param>
/// <param name="AllowsRenewal">Whether a member may ask for more time.</param>
public readonly record struct DeliveryLimits(int RecordLocks, int Deliveries, int LockMs, bool AllowsRenewal);
