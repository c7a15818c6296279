namespace KafkaCompatBroker;

/// <summary>The APIs that a <see cref="KafkaRequestFault"/> can affect, with their API keys.</summary>
public enum KafkaApi
{
    /// <summary>Appends records. Names topics.</summary>
    Produce = 0,

    /// <summary>Reads records. Names topics.</summary>
    Fetch = 1,

    /// <summary>Looks up offsets of partitions. Names topics.</summary>
    ListOffsets = 2,

    /// <summary>Finds brokers and partition leaders. Names topics.</summary>
    Metadata = 3,

    /// <summary>Commits a group's offsets. Names topics.</summary>
    OffsetCommit = 8,

    /// <summary>Reads a group's committed offsets.</summary>
    OffsetFetch = 9,

    /// <summary>Finds the coordinator of a group or a transactional id.</summary>
    FindCoordinator = 10,

    /// <summary>Joins a classic group.</summary>
    JoinGroup = 11,

    /// <summary>Keeps a member in a classic group.</summary>
    Heartbeat = 12,

    /// <summary>Leaves a classic group.</summary>
    LeaveGroup = 13,

    /// <summary>Distributes the assignment of a classic group.</summary>
    SyncGroup = 14,

    /// <summary>Creates topics. Names topics.</summary>
    CreateTopics = 19,

    /// <summary>Gets a producer id and epoch.</summary>
    InitProducerId = 22,

    /// <summary>Adds partitions to a transaction. Names topics.</summary>
    AddPartitionsToTxn = 24,

    /// <summary>Adds a group's offsets to a transaction.</summary>
    AddOffsetsToTxn = 25,

    /// <summary>Commits or aborts a transaction.</summary>
    EndTxn = 26,

    /// <summary>Commits a group's offsets in a transaction. Names topics.</summary>
    TxnOffsetCommit = 28,

    /// <summary>Joins, stays in or leaves a group of the consumer protocol.</summary>
    ConsumerGroupHeartbeat = 68,

    /// <summary>Joins, stays in or leaves a share group.</summary>
    ShareGroupHeartbeat = 76,

    /// <summary>Acquires records for a member of a share group.</summary>
    ShareFetch = 78,

    /// <summary>Acknowledges records of a share group.</summary>
    ShareAcknowledge = 79,

    /// <summary>Joins, stays in or leaves a streams group.</summary>
    StreamsGroupHeartbeat = 88,
}
