namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>A topic after the steps that have been planned so far.</summary>
internal sealed class PlannedTopic(TopicLoad load, int nodeCount)
{
    // Smaller topics are counted when needed; counters for each of them and each broker would take too much memory.
    private const int CountedPartitionsMin = 4;

    private readonly int[]? _replicas = load.Partitions.Length >= CountedPartitionsMin ? new int[nodeCount] : null;
    private readonly int[]? _leaders = load.Partitions.Length >= CountedPartitionsMin ? new int[nodeCount] : null;
    private readonly Dictionary<int, int>? _successions = load.Partitions.Length >= CountedPartitionsMin ? [] : null;

    public TopicLoad Load => load;

    public PlannedPartition[] Partitions { get; } = new PlannedPartition[load.Partitions.Length];

    public int ReplicasOn(PlannedNode node)
    {
        if (_replicas is not null) return _replicas[node.Index];
        int count = 0;
        foreach (PlannedPartition partition in Partitions) count += partition.IsOn(node) ? 1 : 0;
        return count;
    }

    public int LeadersOn(PlannedNode node)
    {
        if (_leaders is not null) return _leaders[node.Index];
        int count = 0;
        foreach (PlannedPartition partition in Partitions) count += partition.Replicas[0] == node ? 1 : 0;
        return count;
    }

    /// <summary>The number of partitions whose first two replicas are these.</summary>
    public int Successions(PlannedNode leader, PlannedNode successor) => _successions?.GetValueOrDefault(Pair(leader, successor))
        ?? Partitions.Count(partition => partition.Replicas is [var first, var second, ..] && first == leader && second == successor);

    /// <summary>Adds a partition to the sums of this topic and of its brokers, or with a sign of -1 subtracts it.</summary>
    public void Count(PlannedPartition partition, int sign)
    {
        foreach (PlannedNode node in partition.Replicas)
        {
            node.Replicas += sign;
            node.Bytes += sign * partition.Bytes;
            if (_replicas is not null) _replicas[node.Index] += sign;
        }

        partition.Replicas[0].Leaders += sign;
        if (_leaders is not null) _leaders[partition.Replicas[0].Index] += sign;
        if (_successions is not null && partition.Replicas is [var leader, var successor, ..])
        {
            _successions[Pair(leader, successor)] = _successions.GetValueOrDefault(Pair(leader, successor)) + sign;
        }
    }

    private int Pair(PlannedNode leader, PlannedNode successor) => (leader.Index * nodeCount) + successor.Index;
}
