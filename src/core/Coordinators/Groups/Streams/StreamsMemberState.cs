namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>A member's reconciliation state; the numbers are those stored in the log.</summary>
internal enum StreamsMemberState : sbyte
{
    /// <summary>The member has the target assignment of its epoch.</summary>
    Stable = 1,

    /// <summary>The member must revoke tasks and has not acknowledged that yet.</summary>
    UnrevokedTasks = 2,

    /// <summary>The member waits for tasks that other members have not revoked yet.</summary>
    UnreleasedTasks = 3,

    /// <summary>A state of a later version of Kafka.</summary>
    Unknown = 127,
}
