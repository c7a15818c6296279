namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>The roles in which a replica's replication is throttled (KIP-73).</summary>
[Flags]
public enum ThrottledRoles
{
    None = 0,
    Leader = 1,
    Follower = 2,
}
