namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>What the members of a history's group speak.</summary>
public enum GroupProtocol
{
    /// <summary>JoinGroup and SyncGroup.</summary>
    Classic,

    /// <summary>ConsumerGroupHeartbeat (KIP-848).</summary>
    Consumer,

    /// <summary>Both, so that the group changes between the two.</summary>
    Mixed,

    /// <summary>ShareGroupHeartbeat, and records that are acquired and acknowledged (KIP-932).</summary>
    Share,

    /// <summary>StreamsGroupHeartbeat (KIP-1071).</summary>
    Streams,

    /// <summary>Classic members, some of them static, that are restarted with the consumer protocol while their group rebalances.</summary>
    Migration,
}
