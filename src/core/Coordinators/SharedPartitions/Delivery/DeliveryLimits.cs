namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>The share group configs that govern delivery.</summary>
/// <param name="RecordLocks">Maximum in-flight records per partition, rounded up to the end of a batch.</param>
/// <param name="Deliveries">The delivery count limit, after which a record is archived.</param>
/// <param name="LockMs">The duration of an acquisition lock.</param>
/// <param name="AllowsRenewal">Whether a member may renew its acquisition locks.</param>
public readonly record struct DeliveryLimits(int RecordLocks, int Deliveries, int LockMs, bool AllowsRenewal)
{
    /// <summary>Whether records go to a dead-letter topic before they are archived.</summary>
    public bool HasDeadLetters { get; init; }

    internal DeliveryState GivenUp => HasDeadLetters ? DeliveryState.Archiving : DeliveryState.Archived;

    /// <summary>From this delivery count on, a record is suspected of making its consumers fail.</summary>
    internal int SuspectAfter => Math.Max(2, (Deliveries + 1) / 2);
}
