using KafkaCompatBroker.Coordination.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordination.Controller;

/// <summary>How a leader may be chosen.</summary>
internal enum ElectionKind
{
    /// <summary>Keep the leader if it can stay, otherwise choose among the replicas that have all committed records.</summary>
    Online,

    /// <summary>Elect the preferred (first) replica if it is in the ISR.</summary>
    Preferred,

    /// <summary>Take any live replica when no better one is left; acknowledged records may be lost.</summary>
    Unclean,
}

/// <summary>
/// Builds the PartitionChangeRecord that gives a partition a new ISR or leader, and maintains the eligible leader replicas (ELR, KIP-966).
/// The result is null when nothing would change.
/// </summary>
internal sealed class PartitionTransition(MetadataImage image, Uuid topicId, int index, PartitionImage partition, int minInSyncReplicas)
{
    private const sbyte Recovering = 1;

    /// <summary>The target ISR; the current one if not set.</summary>
    public int[] TargetIsr { get; set; } = partition.Isr;

    public int[] TargetReplicas { get; set; } = partition.Replicas;

    public int[] TargetRemoving { get; set; } = partition.RemovingReplicas;

    public int[] TargetAdding { get; set; } = partition.AddingReplicas;

    public ElectionKind Election { get; set; }

    /// <summary>A broker that counts as down although the image says otherwise; -1 for none.</summary>
    public int LeavingBroker { get; init; } = -1;

    /// <summary>A broker that counts as up although the image says otherwise; -1 for none.</summary>
    public int ReturningBroker { get; init; } = -1;

    /// <summary>A broker that shut down uncleanly and may have lost its last writes; -1 for none.</summary>
    public int UncleanShutdownBroker { get; init; } = -1;

    /// <summary>Recovery state that the leader reports; null keeps it.</summary>
    public sbyte? TargetRecoveryState { get; init; }

    /// <summary>The record, or null when nothing changes.</summary>
    public PartitionChangeRecord? Build()
    {
        FinishReassignment();
        bool keepsElr = image.HasEligibleLeaderReplicas;
        int[] isr = TargetIsr;
        int[] elr = keepsElr ? EligibleAfter(isr) : [];
        (int leader, int[] electedIsr, bool isUnclean) = Elect(isr, elr);
        isr = electedIsr;
        if (!keepsElr && isr.Length == 0) isr = [.. partition.Isr.Where(TargetReplicas.Contains)];
        if (!keepsElr && isr.Length == 0 && partition.Isr.Length > 0) isr = [TargetReplicas[0]];
        if (keepsElr) elr = isr.Length >= MinInSync ? [] : [.. elr.Where(id => !isr.Contains(id))];
        int[] lastKnown = !keepsElr || leader != PartitionImage.NoLeader ? []
            : [.. (partition.Leader != PartitionImage.NoLeader ? [partition.Leader] : partition.LastKnownElr)
                .Where(TargetReplicas.Contains)];
        var record = new PartitionChangeRecord { PartitionId = index, TopicId = topicId };
        bool changes = Set(TargetReplicas, partition.Replicas, value => record.Replicas = value);
        changes |= Set(TargetRemoving, partition.RemovingReplicas, value => record.RemovingReplicas = value);
        changes |= Set(TargetAdding, partition.AddingReplicas, value => record.AddingReplicas = value);
        changes |= Set(isr, partition.Isr, value => record.Isr = value);
        if (keepsElr)
        {
            changes |= Set(elr, partition.EligibleLeaderReplicas, value => record.EligibleLeaderReplicas = value);
            changes |= Set(lastKnown, partition.LastKnownElr, value => record.LastKnownElr = value);
        }

        // Bump the leader epoch so that removed replicas stop acting as followers. It is also the only way for old nodes to learn that the
        // ISR shrank.
        if (leader != partition.Leader || partition.Replicas.Any(id => !TargetReplicas.Contains(id))
            || (RecordVersions.RaisesEpochWhenIsrShrinks(image.MetadataVersion) && partition.Isr.Any(id => !isr.Contains(id))))
        {
            record.Leader = leader;
            changes = true;
        }

        sbyte recovery = isUnclean ? Recovering : TargetRecoveryState ?? partition.LeaderRecoveryState;
        if (recovery != partition.LeaderRecoveryState)
        {
            record.LeaderRecoveryState = recovery;
            changes = true;
        }

        if (record.Replicas is not null && RecordVersions.KeepsDirectories(image.MetadataVersion))
        {
            record.Directories = DirectoriesFor(record.Replicas);
        }

        return changes ? record : null;
    }

    private int MinInSync => Math.Min(minInSyncReplicas, TargetReplicas.Length);

    // A replica that stays may be down, but every adding replica must be in the ISR. If the replication factor shrinks, all remaining
    // replicas must be in the ISR, or the last in-sync replicas could be removed.
    private void FinishReassignment()
    {
        if (TargetRemoving.Length == 0 && TargetAdding.Length == 0) return;
        int[] replicas = [.. TargetReplicas.Where(id => !TargetRemoving.Contains(id))];
        int[] isr = [.. TargetIsr.Where(id => !TargetRemoving.Contains(id))];
        bool isReady = isr.Length > 0 && TargetAdding.All(isr.Contains)
            && (TargetAdding.Length >= TargetRemoving.Length || replicas.All(isr.Contains));
        if (isReady) (TargetReplicas, TargetIsr, TargetRemoving, TargetAdding) = (replicas, isr, [], []);
    }

    private static bool Set(int[] wanted, int[] present, Action<int[]> set)
    {
        if (wanted.AsSpan().SequenceEqual(present)) return false;
        set(wanted);
        return true;
    }

    private bool IsUp(int broker) =>
        (broker == ReturningBroker || (broker != LeavingBroker && image.IsActive(broker))) && HasDirectory(broker);

    // A live broker may have lost the log directory of this replica (KIP-858).
    private bool HasDirectory(int broker)
    {
        int at = Array.IndexOf(partition.Replicas, broker);
        return at < 0 || at >= partition.Directories.Length || image.HasDirectory(broker, partition.Directories[at]);
    }

    // Replicas that leave the ISR while it is below min.insync.replicas still have every acknowledged record.
    private int[] EligibleAfter(int[] isr)
    {
        if (isr.Length >= MinInSync) return [];
        int[] candidates =
            [.. partition.EligibleLeaderReplicas.Concat(partition.Isr).Where(id => !isr.Contains(id) && TargetReplicas.Contains(id))
                .Distinct()];
        return [.. candidates.Where(id => id != UncleanShutdownBroker)];
    }

    private (int Leader, int[] Isr, bool IsUnclean) Elect(int[] isr, int[] elr)
    {
        bool canStay = partition.Leader != PartitionImage.NoLeader && isr.Contains(partition.Leader) && IsUp(partition.Leader)
            && TargetReplicas.Contains(partition.Leader);
        if (Election == ElectionKind.Preferred && isr.Contains(TargetReplicas[0]) && IsUp(TargetReplicas[0])
            && !image.IsInMaintenance(TargetReplicas[0]))
        {
            return (TargetReplicas[0], isr, false);
        }

        if (canStay && !image.IsInMaintenance(partition.Leader)) return (partition.Leader, isr, false);
        foreach (int broker in TargetReplicas)
        {
            if (isr.Contains(broker) && IsUp(broker) && !image.IsInMaintenance(broker)) return (broker, isr, false);
        }

        // A broker in maintenance leads only if no other in-sync replica can.
        if (canStay) return (partition.Leader, isr, false);
        foreach (int broker in TargetReplicas)
        {
            if (isr.Contains(broker) && IsUp(broker)) return (broker, isr, false);
        }

        foreach (int broker in TargetReplicas)
        {
            if (isr.Length == 0 && elr.Contains(broker) && IsUp(broker)) return (broker, [broker], false);
        }

        // No replica is known to have all committed records; the last known leader has the most (KIP-966).
        if (image.HasEligibleLeaderReplicas && isr.Length == 0 && elr.Length == 0 && partition.LastKnownElr is [var last]
            && TargetReplicas.Contains(last) && IsUp(last))
        {
            return (last, [last], true);
        }

        if (Election == ElectionKind.Unclean)
        {
            foreach (int broker in TargetReplicas)
            {
                if (IsUp(broker)) return (broker, [broker], true);
            }
        }

        return (PartitionImage.NoLeader, isr, false);
    }

    private Uuid[] DirectoriesFor(int[] replicas) => replicas.ToArray(broker =>
    {
        int at = Array.IndexOf(partition.Replicas, broker);
        return at >= 0 && at < partition.Directories.Length
            ? partition.Directories[at] : ReplicaPlacement.DefaultDirectoryOf(image, broker);
    });
}
