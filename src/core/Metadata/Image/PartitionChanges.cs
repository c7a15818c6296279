using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>The meaning of a PartitionChangeRecord.</summary>
public static class PartitionChanges
{
    /// <summary>The value of a record's Leader field when the leader does not change.</summary>
    public const int SameLeader = -2;

    private const sbyte SameRecoveryState = -1;

    /// <summary>
    /// The partition after the change. Every change bumps the partition epoch; a record that sets the leader also bumps the leader epoch.
    /// </summary>
    public static PartitionImage Apply(PartitionImage before, PartitionChangeRecord change) => before with
    {
        Replicas = change.Replicas ?? before.Replicas,
        Directories = change.Directories ?? (change.Replicas is null ? before.Directories : new Uuid[change.Replicas.Length]),
        Isr = change.Isr ?? before.Isr,
        RemovingReplicas = change.RemovingReplicas ?? before.RemovingReplicas,
        AddingReplicas = change.AddingReplicas ?? before.AddingReplicas,
        EligibleLeaderReplicas = change.EligibleLeaderReplicas ?? before.EligibleLeaderReplicas,
        LastKnownElr = change.LastKnownElr ?? before.LastKnownElr,
        Leader = change.Leader == SameLeader ? before.Leader : change.Leader,
        LeaderEpoch = change.Leader == SameLeader ? before.LeaderEpoch : before.LeaderEpoch + 1,
        LeaderRecoveryState = change.LeaderRecoveryState == SameRecoveryState ? before.LeaderRecoveryState : change.LeaderRecoveryState,
        PartitionEpoch = before.PartitionEpoch + 1,
    };
}
