namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>A member's reconciliation state; the numbers are those stored in the log.</summary>
internal enum MemberState : sbyte
{
    /// <summary>The member has the target assignment of its epoch.</summary>
    Stable = 0,

    /// <summary>The member must revoke partitions and has not acknowledged that yet.</summary>
    UnrevokedPartitions = 1,

    /// <summary>The member waits for partitions that other members have not revoked yet.</summary>
    UnreleasedPartitions = 2,

    /// <summary>A state of a later version of Kafka.</summary>
    Unknown = 127,
}
