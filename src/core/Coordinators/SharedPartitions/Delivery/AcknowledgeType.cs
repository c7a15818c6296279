namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>How a member acknowledges an acquired record; the numbers are those of the protocol.</summary>
public enum AcknowledgeType : sbyte
{
    /// <summary>There was no record.</summary>
    Gap = 0,

    /// <summary>Processed.</summary>
    Accept = 1,

    /// <summary>Make the record available for another delivery.</summary>
    Release = 2,

    /// <summary>The record cannot be processed and must not be delivered again.</summary>
    Reject = 3,

    /// <summary>Extend the acquisition lock (KIP-1222).</summary>
    Renew = 4,
}
