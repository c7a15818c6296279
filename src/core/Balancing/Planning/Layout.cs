using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Planning;

/// <summary>The planner's working copy of a cluster. Every change is recorded as a step of the plan.</summary>
internal sealed class Layout
{
    public Layout(ClusterLoad load)
    {
        List<string?> racks = [.. load.Nodes.Select(static node => node.Rack).Distinct()];
        Nodes = load.Nodes.OrderBy(static node => node.Id)
            .ToArray((node, index) => new PlannedNode(node, index, racks.IndexOf(node.Rack), load.DiskPercent));
        Dictionary<int, PlannedNode> byId = Nodes.ToDictionary(static node => node.Id);
        Topics = load.Topics.ToArray(topic => Read(topic, byId));
        Partitions = [.. Topics.SelectMany(static topic => topic.Partitions)];
        foreach (PlannedNode node in Nodes) node.PeakBytes += node.Bytes;
    }

    /// <summary>In order of ids.</summary>
    public PlannedNode[] Nodes { get; }

    public PlannedTopic[] Topics { get; }

    public PlannedPartition[] Partitions { get; }

    public List<Move> Moves { get; } = [];

    public List<Obstacle> Obstacles { get; } = [];

    /// <summary>Plans a step that replaces a replica, or with one of the brokers null adds or removes one.</summary>
    public void Move(PlannedPartition partition, BalanceGoal goal, PlannedNode? from, PlannedNode? to)
    {
        PlannedNode[] replicas = from is null ? [.. partition.Replicas, to!]
            : to is null ? Array.FindAll(partition.Replicas, node => node != from) : [.. partition.Replicas];
        if (from is not null && to is not null) replicas[Array.IndexOf(replicas, from)] = to;
        Assign(partition, replicas);
        if (to is not null) to.PeakBytes += partition.Bytes;
        int fromId = from?.Id ?? Planning.Move.NoBroker;
        int toId = to?.Id ?? Planning.Move.NoBroker;
        partition.Settled = [.. partition.Settled, fromId, toId];
        Moves.Add(new Move(partition.Topic.Load.Name, partition.Index, goal, fromId, toId, to is null ? 0 : partition.Bytes));
    }

    /// <summary>Plans a step that makes another replica the preferred leader.</summary>
    public void Prefer(PlannedPartition partition, PlannedNode leader)
    {
        Moves.Add(new Move(partition.Topic.Load.Name, partition.Index, BalanceGoal.EvenLeaders, partition.Replicas[0].Id, leader.Id, 0));
        Assign(partition, [leader, .. Array.FindAll(partition.Replicas, node => node != leader)]);
    }

    /// <summary>Plans a step that makes another follower the second replica.</summary>
    public void SetSuccessor(PlannedPartition partition, PlannedNode successor)
    {
        Move move = new(partition.Topic.Load.Name, partition.Index, BalanceGoal.EvenLeaders, partition.Replicas[1].Id, successor.Id, 0);
        Moves.Add(move with { SetsSuccessor = true });
        Assign(partition, [partition.Replicas[0], successor, .. partition.Replicas.Skip(1).Where(node => node != successor)]);
    }

    public void Obstruct(
        PlannedPartition partition, BalanceGoal goal, PlannedNode? node, ObstacleKind kind, DiskShortage? shortage = null) =>
        Obstacles.Add(
            new(partition.Topic.Load.Name, partition.Index, goal, node?.Id ?? Planning.Move.NoBroker, kind) { Shortage = shortage });

    private static void Assign(PlannedPartition partition, PlannedNode[] replicas)
    {
        partition.Topic.Count(partition, -1);
        partition.Replicas = replicas;
        partition.Topic.Count(partition, 1);
    }

    private PlannedTopic Read(TopicLoad load, Dictionary<int, PlannedNode> byId)
    {
        PlannedTopic topic = new(load, Nodes.Length);
        for (int index = 0; index < load.Partitions.Length; index++)
        {
            PartitionLoad partition = load.Partitions[index];
            var replicas = new PlannedNode[partition.Replicas.Length];
            for (int position = 0; position < replicas.Length; position++) replicas[position] = byId[partition.Replicas[position]];
            foreach (int id in partition.Removing) byId[id].PeakBytes += partition.Bytes;
            topic.Count(topic.Partitions[index] = new PlannedPartition(topic, index, partition, replicas), 1);
        }

        return topic;
    }
}
