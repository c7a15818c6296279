namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>Plans the goals that are either met or not: evacuation, replication factor, racks, disk limit.</summary>
internal sealed class RequiredMoves(Layout layout)
{
    private readonly int _racks =
        layout.Nodes.Where(static node => node.Condition != NodeCondition.Draining).DistinctBy(static node => node.Rack).Count();

    /// <summary>Runs first, because a replica that is no longer wanted need not be evacuated.</summary>
    public void LowerReplicationFactors()
    {
        foreach (PlannedPartition partition in layout.Partitions)
        {
            while (partition.Replicas.Length > partition.Topic.Load.ReplicasMax && TryRemoveReplica(partition))
            {
            }
        }
    }

    public void Evacuate()
    {
        // Partitions with the fewest in-sync replicas come first; of equally urgent ones the largest, which are the hardest to place.
        IEnumerable<PlannedPartition> affected = layout.Partitions
            .Where(static partition => Array.Exists(partition.Replicas, static node => node.IsEvacuated))
            .OrderBy(static partition => partition.Load.Isr.Length).ThenByDescending(static partition => partition.Bytes);
        foreach (PlannedPartition partition in affected)
        {
            foreach (PlannedNode from in partition.Replicas.Where(static node => node.IsEvacuated).OrderBy(partition.IsInSync).ToArray())
            {
                TryPlace(partition, BalanceGoal.Evacuation, from);
            }
        }
    }

    public void RaiseReplicationFactors()
    {
        foreach (PlannedPartition partition in layout.Partitions)
        {
            while (partition.Replicas.Length < partition.Topic.Load.ReplicasMin && TryPlace(partition, BalanceGoal.ReplicationFactor, null))
            {
            }
        }
    }

    public void SpreadOverRacks()
    {
        if (_racks < 2) return;
        foreach (PlannedPartition partition in layout.Partitions)
        {
            while (partition.IsMovable && MostCrowded(partition) is { } from
                && BestTarget(partition, node => !partition.UsesRack(node.Rack, null)) is { } to)
            {
                layout.Move(partition, BalanceGoal.Racks, from, to);
            }
        }
    }

    public void RelieveDisks()
    {
        foreach (PlannedNode from in layout.Nodes.Where(static node => node is { IsEvacuated: false, ExcessBytes: > 0 }))
        {
            PlannedPartition[] largestFirst =
            [
                .. layout.Partitions.Where(partition => partition is { IsMovable: true, Bytes: > 0 } && partition.IsOn(from))
                    .OrderByDescending(static partition => partition.Bytes),
            ];
            for (int index = 0; index < largestFirst.Length && from.ExcessBytes > 0; index++)
            {
                // A smaller replica is preferred if it is enough.
                if (index + 1 < largestFirst.Length && largestFirst[index + 1].Bytes >= from.ExcessBytes) continue;
                PlannedPartition partition = largestFirst[index];
                bool IsSuitable(PlannedNode node) =>
                    node.Disk is not null && partition.KeepsRacks(from, node) && !partition.Settled.Contains(node.Id);
                if (BestTarget(partition, IsSuitable) is { } to)
                {
                    layout.Move(partition, BalanceGoal.DiskLimit, from, to);
                }
            }

            if (from.ExcessBytes > 0) layout.Obstacles.Add(new(null, 0, BalanceGoal.DiskLimit, from.Id, ObstacleKind.DiskAboveLimit));
        }
    }

    /// <summary>Of the replicas that share a rack with another, the one on the broker that has most of the topic.</summary>
    private static PlannedNode? MostCrowded(PlannedPartition partition)
    {
        PlannedNode? crowded = null;
        foreach (PlannedNode node in partition.Replicas)
        {
            if (!partition.UsesRack(node.Rack, node)) continue;
            if (crowded is null || partition.Topic.ReplicasOn(node) >= partition.Topic.ReplicasOn(crowded)) crowded = node;
        }

        return crowded;
    }

    private bool TryRemoveReplica(PlannedPartition partition)
    {
        PlannedNode surplus = partition.Replicas.MaxBy(node => (
            !partition.IsInSync(node), node.IsEvacuated, partition.UsesRack(node.Rack, node), partition.Topic.ReplicasOn(node),
            node != partition.Replicas[0], node.Replicas))!;
        ObstacleKind? obstacle = partition.Load.Obstacle
            ?? (partition.Replicas.All(node => node == surplus || partition.IsInSync(node)) ? null : ObstacleKind.OutOfSync);
        if (obstacle is { } kind) layout.Obstruct(partition, BalanceGoal.ReplicationFactor, null, kind);
        else layout.Move(partition, BalanceGoal.ReplicationFactor, surplus, null);
        return obstacle is null;
    }

    /// <summary>Finds a broker for a replica that replaces the one on <paramref name="from"/>, or for an additional one.</summary>
    private bool TryPlace(PlannedPartition partition, BalanceGoal goal, PlannedNode? from)
    {
        bool IsInNewRack(PlannedNode node) => !partition.UsesRack(node.Rack, from);
        bool IsCandidate(PlannedNode node) => node.Condition != NodeCondition.Draining && !partition.IsOn(node);

        // A lost rack still counts. Its replicas wait for it rather than double up elsewhere, unless writes are being refused meanwhile.
        bool isWritable = partition.Load.Isr.Length >= Math.Min(partition.Topic.Load.MinInSyncReplicas, partition.Load.Replicas.Length);
        bool needsNewRack = _racks > 1 && isWritable
            && Array.Exists(layout.Nodes, node => node.Condition != NodeCondition.Draining && IsInNewRack(node));
        bool canMove = partition.Load.Obstacle is null;
        PlannedNode? to = null;
        if (canMove && _racks > 1) to = BestTarget(partition, IsInNewRack);
        if (canMove && !needsNewRack) to ??= BestTarget(partition, static _ => true);
        if (to is not null)
        {
            layout.Move(partition, goal, from, from is null && partition.Replicas.Length == 1 ? BestSuccessor(partition, to) : to);
            return true;
        }

        PlannedNode[] candidates = Array.FindAll(layout.Nodes, IsCandidate);
        PlannedNode[] suitable = Array.FindAll(candidates, node => !needsNewRack || IsInNewRack(node));
        ObstacleKind kind = candidates.Length == 0 ? ObstacleKind.TooFewBrokers : partition.Load.Obstacle
            ?? (suitable is not [] && suitable.All(static node => node.IsUp) ? ObstacleKind.NoRoom : ObstacleKind.TargetUnavailable);
        DiskShortage? shortage = kind != ObstacleKind.NoRoom ? null
            : suitable.Select(node => node.ShortageFor(partition.Bytes)).MinBy(static disk => disk?.Percent);
        layout.Obstruct(partition, goal, from, kind, shortage);
        return false;
    }

    /// <summary>Of the brokers that are as good as the least loaded one, the one that succeeds this leader least often.</summary>
    private PlannedNode BestSuccessor(PlannedPartition partition, PlannedNode leastLoaded)
    {
        (PlannedTopic topic, PlannedNode leader) = (partition.Topic, partition.Replicas[0]);

        // A third replica makes up for a second one on a broker that has one more.
        int replicasMax = topic.ReplicasOn(leastLoaded) + (topic.Load.ReplicasMin > 2 ? 1 : 0);
        return layout.Nodes.Where(node => node.IsUp && node != leader && node.HasRoomFor(partition.Bytes)
                && (node.Rack != leader.Rack || leastLoaded.Rack == leader.Rack) && topic.ReplicasOn(node) <= replicasMax)
            .MinBy(node => (topic.Successions(leader, node), topic.ReplicasOn(node), node != leastLoaded))!;
    }

    private PlannedNode? BestTarget(PlannedPartition partition, Predicate<PlannedNode> isSuitable)
    {
        PlannedNode? best = null;
        (int OfTopic, long Bytes, int Replicas) least = default;
        foreach (PlannedNode node in layout.Nodes)
        {
            if (!node.IsUp || partition.IsOn(node) || !node.HasRoomFor(partition.Bytes) || !isSuitable(node)) continue;
            (int, long, int) load = (partition.Topic.ReplicasOn(node), partition.Bytes > 0 ? node.Bytes : 0, node.Replicas);
            if (best is null || load.CompareTo(least) < 0)
            {
                best = node;
                least = load;
            }
        }

        return best;
    }
}
