namespace KafkaCompatBroker.Balancing.Planning;

public enum ObstacleKind
{
    TooFewBrokers,
    NoRoom,
    TargetUnavailable,
    NoLeader,
    OutOfSync,
    ReassignedByOperator,
    DiskAboveLimit,
    OtherPartitionOffline,
}

/// <summary>How full a broker's disk would be with one more replica, and how full a move may make it.</summary>
public readonly record struct DiskShortage(int Broker, int Percent, int PercentMax);

/// <summary>Why a goal cannot be reached for one partition, or for one broker when the topic is null.</summary>
public readonly record struct Obstacle(string? Topic, int Partition, BalanceGoal Goal, int Broker, ObstacleKind Kind)
{
    private const int PartitionsNamedMax = 5;

    /// <summary>For NoRoom, of the suitable broker that comes closest.</summary>
    public DiskShortage? Shortage { get; init; }

    /// <summary>Whether only an operator can remove it, so that waiting does not help.</summary>
    public bool IsPermanent => Kind is ObstacleKind.TooFewBrokers or ObstacleKind.NoRoom;

    /// <summary>One sentence for each topic and reason.</summary>
    public static IEnumerable<string> Describe(IEnumerable<Obstacle> obstacles) =>
        from obstacle in obstacles
        group obstacle by obstacle with { Partition = 0, Shortage = null } into alike
        let closest = alike.OrderBy(static each => each.Shortage?.Percent).First()
        select closest.Describe([.. alike.Select(static each => each.Partition).Distinct().Order()]);

    private string Describe(int[] partitions)
    {
        string usage = Shortage is not { } disk ? ""
            : $". With this and the other planned moves, the disk of broker {disk.Broker} would be {disk.Percent}% full. The limit for a "
            + $"move is {disk.PercentMax}%, which is {PlannedNode.MarginPercent} below balance.disk.percent";
        string reason = Kind switch
        {
            ObstacleKind.TooFewBrokers => "every other broker already has a replica. Add a broker, or lower the replication factor",
            ObstacleKind.NoRoom => $"no suitable broker has room{usage}. Add a broker, free disk space, or raise balance.disk.percent",
            ObstacleKind.TargetUnavailable =>
                "the brokers or the rack that could take the replica are down, in maintenance or cordoned. Put one of them back in service",
            ObstacleKind.NoLeader =>
                "there is no leader to copy from. Start a broker that has a replica, or delete the topic and lose its records",
            ObstacleKind.OtherPartitionOffline =>
                "another partition of the topic has no leader, so min.insync.replicas cannot be lowered for the move. Start the broker "
                + "of that partition, or delete the topic and lose its records",
            ObstacleKind.OutOfSync => "a replica that would remain is not in the ISR. Start its broker, or wait until it has caught up",
            ObstacleKind.ReassignedByOperator => "an operator's reassignment has priority. Repeat the command when that has ended",
            _ => "its disk is above balance.disk.percent, and no other broker can take its replicas",
        };
        if (Topic is null) return $"Broker {Broker}: {reason}.";
        string more = partitions.Length > PartitionsNamedMax ? $" and {partitions.Length - PartitionsNamedMax} more" : "";
        string named = $"{(partitions.Length == 1 ? "partition" : "partitions")} {string.Join(", ", partitions.Take(PartitionsNamedMax))}";
        string what = Goal == BalanceGoal.Evacuation ? $"cannot leave broker {Broker}" : "cannot reach the replication factor";
        return $"{Topic} ({named}{more}) {what}: {reason}.";
    }
}
