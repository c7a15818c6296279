namespace KafkaCompatBroker.Replication;

/// <summary>Why a replica should not lead for now.</summary>
[Flags]
public enum ReplicaFaults
{
    /// <summary>The replica is healthy.</summary>
    None = 0,

    /// <summary>An append was refused for lack of space.</summary>
    DiskFull = 1,

    /// <summary>Its log directory completes no writes.</summary>
    DiskStalled = 2,

    /// <summary>Some of its batches are corrupt.</summary>
    Damaged = 4,

    /// <summary>It may have missed tombstones or transaction markers. That lasts until an operator acts, so it stays in the ISR.</summary>
    MissedTombstones = 8,
}
