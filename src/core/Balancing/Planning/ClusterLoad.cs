namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>The input of the planner: where the replicas will be when the reassignments in progress have ended, and their sizes.</summary>
/// <param name="Nodes">Every broker that is registered or has a replica.</param>
/// <param name="Topics">In the order in which ties are decided.</param>
/// <param name="DiskPercent">The usage above which replicas leave a disk.</param>
public sealed record ClusterLoad(IReadOnlyList<NodeLoad> Nodes, IReadOnlyList<TopicLoad> Topics, int DiskPercent);

public enum NodeCondition
{
    Up,

    /// <summary>Fenced, in maintenance or cordoned: it keeps its replicas and gets no new ones.</summary>
    Unavailable,

    /// <summary>Fenced for so long that its replicas are replaced. Its rack still counts, because it may come back.</summary>
    Lost,

    /// <summary>An operator wants it empty.</summary>
    Draining,
}

/// <param name="Id">The broker id.</param>
/// <param name="Rack">Null without broker.rack.</param>
/// <param name="Condition">Whether it keeps and takes replicas.</param>
/// <param name="Disk">Null when it is not known.</param>
public sealed record NodeLoad(int Id, string? Rack, NodeCondition Condition, NodeDisk? Disk);

/// <summary>The log directories of a broker, added up.</summary>
/// <param name="TotalBytes">The size of the volumes.</param>
/// <param name="OtherBytes">What is used by anything but replicas.</param>
/// <param name="DeletedBytes">The part of that which belongs to replicas that have just left, and will soon be free.</param>
public sealed record NodeDisk(long TotalBytes, long OtherBytes, long DeletedBytes = 0);

public sealed record TopicLoad(string Name, PartitionLoad[] Partitions)
{
    public int MinInSyncReplicas { get; init; } = 1;

    /// <summary>Partitions with fewer replicas get more.</summary>
    public int ReplicasMin { get; init; }

    /// <summary>Partitions with more replicas lose some.</summary>
    public int ReplicasMax { get; init; } = int.MaxValue;

    /// <summary>Whether its replicas move only to leave a node or to change the replication factor.</summary>
    public bool IsPinned { get; init; }
}

/// <param name="Replicas">In order of preference, without those that are being removed.</param>
/// <param name="Isr">The in-sync replicas.</param>
/// <param name="Bytes">The size of one replica.</param>
public sealed record PartitionLoad(int[] Replicas, int[] Isr, long Bytes)
{
    /// <summary>Replicas that are being removed; they still take space.</summary>
    public int[] Removing { get; init; } = [];

    /// <summary>Brokers that have recently received or lost a replica of it. Evening out does not reverse that.</summary>
    public int[] Settled { get; init; } = [];

    /// <summary>Why it must not change now; null when it may.</summary>
    public ObstacleKind? Obstacle { get; init; }
}
