namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>What a share group knows of a record; the numbers are those of the share coordinator's records.</summary>
public enum DeliveryState : sbyte
{
    /// <summary>Any member may have it.</summary>
    Available = 0,

    /// <summary>A member has it for a time.</summary>
    Acquired = 1,

    /// <summary>Processed.</summary>
    Acknowledged = 2,

    /// <summary>Given up, and on its way to the dead-letter topic (KIP-1191).</summary>
    Archiving = 3,

    /// <summary>Given up.</summary>
    Archived = 4,

    /// <summary>No record for consumers has this offset. An aborted record is written as archived, a hole not at all.</summary>
    Missing = 5,
}
