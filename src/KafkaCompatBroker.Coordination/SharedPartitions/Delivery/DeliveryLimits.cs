namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>What a share group's properties say about delivery.</summary>
/// <param name="RecordLocks">Records of a partition that may be on their way at the same time, to the end of a batch.</param>
/// <param name="Deliveries">How often a record is delivered before it is given up.</param>
/// <param name="LockMs">How long a member may keep a record.</param>
/// <param name="AllowsRenewal">Whether a member may ask for more time.</param>
public readonly record struct DeliveryLimits(int RecordLocks, int Deliveries, int LockMs, bool AllowsRenewal)
{
    /// <summary>Whether records that are given up go to a dead-letter topic first.</summary>
    public bool HasDeadLetters { get; init; }

    internal DeliveryState GivenUp => HasDeadLetters ? DeliveryState.Archiving : DeliveryState.Archived;

    /// <summary>After so many deliveries a record may be what makes its members fail.</summary>
    internal int SuspectAfter => Math.Max(2, (Deliveries + 1) / 2);
}
