namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>The delivery state of a record in a share group; the numbers are those of the share coordinator's records.</summary>
public enum DeliveryState : sbyte
{
    /// <summary>Any member may acquire it.</summary>
    Available = 0,

    /// <summary>A member holds its acquisition lock.</summary>
    Acquired = 1,

    /// <summary>Processed.</summary>
    Acknowledged = 2,

    /// <summary>Not to be delivered again, and being written to the dead-letter topic (KIP-1191).</summary>
    Archiving = 3,

    /// <summary>Not to be delivered again.</summary>
    Archived = 4,

    /// <summary>The offset has no record that consumers can read. An aborted record is written as archived; a gap is not written.</summary>
    Missing = 5,
}
