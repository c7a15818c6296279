using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>How a leader may be chosen.</summary>
internal enum ElectionKind
{
    /// <summary>Keep the leader if it can stay, otherwise choose among the replicas that have all committed records.</summary>
    Online,

    /// <summary>Elect the preferred (first) replica if it is in the ISR.</summary>
    Preferred,

    /// <summary>Take any live replica when no better one is left; acknowledged records may be lost.</summary>
    Unclean,

    /// <summary>An unclean election that an operator has requested. It waits for no broker's report.</summary>
    Forced,
}

/// <summary>
/// Builds the PartitionChangeRecord that gives a partition a new ISR or leader, and maintains the eligible leader replicas (ELR, KIP-966).
/// The result is null when nothing would change.
/// </summary>
internal sealed class PartitionTransition(ControllerContext context, TopicImage topic, int index, PartitionImage partition)
{
    private const sbyte Recovering = 1;

    private readonly MetadataImage _image = context.Image;
    private readonly int _minInSyncReplicas = context.MinInSyncReplicas(topic.Name, partition.Replicas.Length);

    public PartitionTransition(ControllerContext context, TopicImage topic, int index)
        : this(context, topic, index, topic.Partitions[index])
    {
    }

    /// <summary>How well an in-sync replica is suited to lead, from the best to the worst.</summary>
    private enum Fitness
    {
        Fit,
        OnProbation,
        InMaintenance,
        MissedTombstones,
        NotWriting,
    }

    /// <summary>The target ISR; the current one if not set.</summary>
    public int[] TargetIsr { get; set; } = partition.Isr;

    /// <summary>The target replicas in order of preference, with those that a reassignment adds or removes.</summary>
    public int[] TargetReplicas { get; set; } = partition.Replicas;

    /// <summary>The replicas that go when the reassignment completes.</summary>
    public int[] TargetRemoving { get; set; } = partition.RemovingReplicas;

    /// <summary>The replicas that must be in the ISR before the reassignment completes.</summary>
    public int[] TargetAdding { get; set; } = partition.AddingReplicas;

    /// <summary>How the leader may be chosen.</summary>
    public ElectionKind Election { get; set; }

    /// <summary>A broker that counts as down although the image says otherwise; -1 for none.</summary>
    public int LeavingBroker { get; init; } = -1;

    /// <summary>A broker that counts as up although the image says otherwise; -1 for none.</summary>
    public int ReturningBroker { get; init; } = -1;

    /// <summary>A broker that shut down uncleanly and may have lost its last writes; -1 for none.</summary>
    public int UncleanShutdownBroker { get; init; } = -1;

    /// <summary>Whether the leader has damaged records, and should hand over if another in-sync replica can lead.</summary>
    public bool IsLeaderDamaged { get; init; }

    /// <summary>Recovery state that the leader reports; null keeps it.</summary>
    public sbyte? TargetRecoveryState { get; init; }

    /// <summary>The record, or null when nothing changes.</summary>
    public PartitionChangeRecord? Build()
    {
        FinishReassignment();
        bool keepsElr = _image.HasEligibleLeaderReplicas;
        int[] isr = TargetIsr;
        int[] elr = keepsElr ? EligibleAfter(isr) : [];
        (int leader, int[] electedIsr, bool isUnclean) = Elect(isr, elr);
        isr = electedIsr;
        if (!keepsElr && isr.Length == 0) isr = [.. partition.Isr.Where(TargetReplicas.Contains)];
        if (!keepsElr && isr.Length == 0 && partition.Isr.Length > 0) isr = [TargetReplicas[0]];
        if (keepsElr) elr = isr.Length >= MinInSync ? [] : [.. elr.Where(id => !isr.Contains(id))];
        if ((leader != PartitionImage.NoLeader && !isr.Contains(leader)) || elr.Any(isr.Contains))
        {
            throw new InvalidOperationException($"{topic.Name}-{index} would have its leader outside the ISR, or an ELR member inside.");
        }

        int[] lastKnown = !keepsElr || leader != PartitionImage.NoLeader ? []
            : [.. (partition.Leader != PartitionImage.NoLeader ? [partition.Leader] : partition.LastKnownElr)
                .Where(TargetReplicas.Contains)];
        var record = new PartitionChangeRecord { PartitionId = index, TopicId = topic.Id };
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
            || (RecordVersions.RaisesEpochWhenIsrShrinks(_image.MetadataVersion) && partition.Isr.Any(id => !isr.Contains(id))))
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

        if (record.Replicas is not null && RecordVersions.KeepsDirectories(_image.MetadataVersion))
        {
            record.Directories = DirectoriesFor(record.Replicas);
        }

        return changes ? record : null;
    }

    private int MinInSync => Math.Min(_minInSyncReplicas, TargetReplicas.Length);

    private UncleanRecovery Recovery => new(context, new TopicIdPartition(topic.Id, index), partition);

    // A replica that stays may be down, but every adding replica must be in the ISR. If the replication factor shrinks, all remaining
    // replicas must be in the ISR, or the last in-sync replicas could be removed.
    private void FinishReassignment()
    {
        if (TargetRemoving.Length == 0 && TargetAdding.Length == 0) return;
        int[] replicas = [.. TargetReplicas.Where(id => !TargetRemoving.Contains(id))];
        int[] isr = [.. TargetIsr.Where(id => !TargetRemoving.Contains(id))];
        bool isReady = isr.Length > 0 && TargetAdding.All(isr.Contains)
            && (TargetAdding.Length >= TargetRemoving.Length || replicas.All(isr.Contains));
        if (isReady)
        {
            TargetReplicas = replicas;
            TargetIsr = isr;
            TargetRemoving = [];
            TargetAdding = [];
        }
    }

    private static bool Set(int[] wanted, int[] present, Action<int[]> set)
    {
        if (wanted.AsSpan().SequenceEqual(present)) return false;
        set(wanted);
        return true;
    }

    private bool IsUp(int broker) =>
        (broker == ReturningBroker || (broker != LeavingBroker && _image.IsActive(broker))) && HasDirectory(broker);

    // A live broker may have lost the log directory of this replica (KIP-858).
    private bool HasDirectory(int broker)
    {
        int at = Array.IndexOf(partition.Replicas, broker);
        return at < 0 || at >= partition.Directories.Length || _image.HasDirectory(broker, partition.Directories[at]);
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
        // Without ELR, the last in-sync replica stays in the ISR whatever happens to its log while its broker is down.
        if (partition.Leader == PartitionImage.NoLeader && isr is [var only] && IsUp(only) && !Recovery.IsComplete(only))
        {
            return Recover(only, isr);
        }

        if (ElectInSync(isr) is not PartitionImage.NoLeader and var inSync) return (inSync, isr, false);
        foreach (int broker in TargetReplicas)
        {
            if (isr.Length == 0 && elr.Contains(broker) && IsUp(broker) && HasItsLog(broker)) return (broker, [broker], false);
        }

        // No replica is known to have all committed records; the last known leader had the most (KIP-966).
        if (_image.HasEligibleLeaderReplicas && isr.Length == 0 && elr.Length == 0
            && Array.FindAll(partition.LastKnownElr, id => TargetReplicas.Contains(id) && IsUp(id)) is [var last, ..])
        {
            return Recover(last, isr);
        }

        if (Election >= ElectionKind.Unclean)
        {
            foreach (int broker in TargetReplicas)
            {
                if (IsUp(broker)) return Recover(broker, isr);
            }
        }

        return (PartitionImage.NoLeader, isr, false);
    }

    // The leader stays unless another replica is fitter. Otherwise the first of the fittest is elected.
    private int ElectInSync(int[] isr)
    {
        if (Election == ElectionKind.Preferred && CanLead(TargetReplicas[0]) && FitnessOf(TargetReplicas[0]) == Fitness.Fit)
        {
            return TargetReplicas[0];
        }

        int elected = CanLead(partition.Leader) ? partition.Leader : PartitionImage.NoLeader;
        Fitness? best = elected == PartitionImage.NoLeader ? null : FitnessOfLeader();
        foreach (int broker in TargetReplicas)
        {
            if (best == Fitness.Fit) break;
            if (broker == partition.Leader || !CanLead(broker) || FitnessOf(broker) >= best) continue;
            elected = broker;
            best = FitnessOf(broker);
        }

        return elected;

        bool CanLead(int broker) => isr.Contains(broker) && TargetReplicas.Contains(broker) && IsUp(broker);
    }

    // A broker that returns learns only from the metadata that a directory of another topic id has taken the place of its log.
    private bool HasItsLog(int broker) =>
        partition.Leader != PartitionImage.NoLeader || Election == ElectionKind.Forced || Recovery.IsComplete(broker);

    private Fitness FitnessOf(int broker)
    {
        DirectoryCondition condition = _image.ConditionOf(broker, partition);
        if (!condition.IsWriting()) return Fitness.NotWriting;
        if (HasMissedTombstones(broker)) return Fitness.MissedTombstones;
        if (_image.IsInMaintenance(broker)) return Fitness.InMaintenance;
        return condition == DirectoryCondition.OnProbation ? Fitness.OnProbation : Fitness.Fit;
    }

    private bool HasMissedTombstones(int broker) => context.MissedTombstones.TryGetValue(broker, out var reported)
        && reported.Replicas.Contains(new(topic.Id, index)) && reported.BrokerEpoch == _image.Brokers.GetValueOrDefault(broker)?.Epoch;

    // Probation and a write that hangs for a moment are no reasons to take a leadership away.
    private Fitness FitnessOfLeader()
    {
        if (IsLeaderDamaged || _image.ConditionOf(partition.Leader, partition).IsFaulty()) return Fitness.NotWriting;
        if (HasMissedTombstones(partition.Leader)) return Fitness.MissedTombstones;
        return _image.IsInMaintenance(partition.Leader) ? Fitness.InMaintenance : Fitness.Fit;
    }

    private (int Leader, int[] Isr, bool IsUnclean) Recover(int first, int[] isr)
    {
        int[] live = Array.FindAll(TargetReplicas, IsUp);
        RecoveryChoice choice = Recovery.Choose(first, live, down: [.. TargetReplicas.Except(live)], Election);
        if (TargetReplicas.Length > 1) context.Reasons.Add(new(topic.Name, index), partition.LeaderEpoch, choice);
        return choice.Leader == PartitionImage.NoLeader ? (choice.Leader, isr, false) : (choice.Leader, [choice.Leader], true);
    }

    private Uuid[] DirectoriesFor(int[] replicas) => replicas.ToArray(broker =>
    {
        int at = Array.IndexOf(partition.Replicas, broker);
        return at >= 0 && at < partition.Directories.Length
            ? partition.Directories[at] : ReplicaPlacement.DefaultDirectoryOf(_image, broker);
    });
}
