namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>A partition after the steps that have been planned so far.</summary>
internal sealed class PlannedPartition(PlannedTopic topic, int index, PartitionLoad load, PlannedNode[] replicas)
{
    public PlannedTopic Topic => topic;

    public int Index => index;

    public PartitionLoad Load => load;

    public long Bytes { get; } = load.Bytes;

    public PlannedNode[] Replicas { get; set; } = replicas;

    /// <inheritdoc cref="PartitionLoad.Settled"/>
    public int[] Settled { get; set; } = load.Settled;

    /// <summary>Whether the goals after the replication factor may change it.</summary>
    public bool IsMovable { get; } = load.Obstacle is null && !topic.Load.IsPinned;

    public bool IsOn(PlannedNode node)
    {
        foreach (PlannedNode replica in Replicas)
        {
            if (replica == node) return true;
        }

        return false;
    }

    /// <summary>A planned replica counts as in sync, because its step ends only when it is.</summary>
    public bool IsInSync(PlannedNode replica) => load.Isr.Contains(replica.Id) || !load.Replicas.Contains(replica.Id);

    /// <summary>Whether a replica other than <paramref name="except"/> is in a rack.</summary>
    public bool UsesRack(int rack, PlannedNode? except)
    {
        foreach (PlannedNode replica in Replicas)
        {
            if (replica != except && replica.Rack == rack) return true;
        }

        return false;
    }

    /// <summary>Whether it would be in at least as many racks after a move. A replica that has to leave keeps no rack.</summary>
    public bool KeepsRacks(PlannedNode from, PlannedNode to)
    {
        foreach (PlannedNode replica in Replicas)
        {
            if (replica != from && replica.Rack == from.Rack && !replica.IsEvacuated) return true;
        }

        return !UsesRack(to.Rack, from);
    }

    /// <summary>Whether evening out may move its replica.</summary>
    public bool CanMove(PlannedNode from, PlannedNode to) =>
        IsMovable && !IsOn(to) && IsOn(from) && to.HasRoomFor(Bytes) && KeepsRacks(from, to)
        && !Settled.Contains(from.Id) && !Settled.Contains(to.Id);
}
