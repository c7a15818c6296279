namespace KafkaCompatBroker.Raft;

/// <summary>The election state that must survive a crash. It is written and synced before any message that depends on it is sent.</summary>
/// <param name="LeaderEpoch">The newest epoch that the node knows.</param>
/// <param name="LeaderId">The leader of that epoch, -1 when not known.</param>
/// <param name="Voted">The replica that got this node's vote in that epoch, if any and if no leader is known.</param>
public sealed record QuorumStateRecord(int LeaderEpoch, int LeaderId, ReplicaKey? Voted)
{
    /// <summary>The leader is not known.</summary>
    public const int NoLeader = -1;
}
