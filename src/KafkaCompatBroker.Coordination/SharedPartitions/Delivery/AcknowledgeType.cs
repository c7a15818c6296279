namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>What a member says of a record that it has; the numbers are those of the protocol.</summary>
public enum AcknowledgeType : sbyte
{
    /// <summary>There was no record.</summary>
    Gap = 0,

    /// <summary>Processed.</summary>
    Accept = 1,

    /// <summary>Somebody else may try.</summary>
    Release = 2,

    /// <summary>Nobody can process it.</summary>
    Reject = 3,

    /// <summary>The member needs more time (KIP-1222).</summary>
    Renew = 4,
}
