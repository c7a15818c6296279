using System.Diagnostics;
using KafkaCompatBroker.Balancing.Planning;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Balancing.Tests;

public sealed class PlannerTests(ITestOutputHelper output)
{
    private const long Gigabyte = 1_000_000_000;

    /// <summary>BALANCE_SEEDS=10000 makes it the long run.</summary>
    [Fact]
    public void Plans_end_harm_no_higher_goal_and_return_no_replica()
    {
        int seeds = int.TryParse(Environment.GetEnvironmentVariable("BALANCE_SEEDS"), out int count) ? count : 300;

        // In these two, a replica on a lost or drained broker shares the rack of one that evening out could move.
        foreach (int seed in Enumerable.Range(0, seeds).Union([4765, 8496]))
        {
            ClusterLoad load = RandomCluster(new Random(seed));
            HashSet<(string, int, int)> left = [];
            for (int plans = 0; BalancePlanner.Plan(load, BalanceGoal.EvenLeaders, true).Moves is { Count: > 0 } moves; plans++)
            {
                Assert.True(plans < 30, $"seed {seed}: the plans do not end");
                foreach (Move move in moves)
                {
                    string? problem = FindHarm(load, move)
                        ?? (IsOptional(move) && left.Contains((move.Topic, move.Partition, move.To)) ? "returns" : null);
                    Assert.True(problem is null, $"seed {seed}: {move} {problem}");
                    if (move is { From: not Move.NoBroker, Goal: not BalanceGoal.EvenLeaders })
                    {
                        left.Add((move.Topic, move.Partition, move.From));
                    }

                    Apply(load, move);
                }
            }
        }
    }

    [Theory]
    [InlineData(1, 60, 1.0)]
    [InlineData(6, 12, 1.0)]
    [InlineData(6, 12, 0.2)]
    [InlineData(200, 1, 0.2)]
    [InlineData(10, 10_000, 0.2)]
    public void A_fourth_broker_becomes_even_with_little_more_than_the_least_bytes(int topics, int partitions, double smallest)
    {
        Random random = new(1);
        ClusterLoad load = new(
            [.. Enumerable.Range(0, 4)
                .Select(static id => new NodeLoad(id, null, NodeCondition.Up, new NodeDisk(1_000_000 * Gigabyte, 0)))],
            [.. Enumerable.Range(0, topics).Select(topic => new TopicLoad($"{topic}", [.. Enumerable.Range(topic, partitions).Select(turn =>
                InSync([turn % 3, (turn + 1) % 3, (turn + 2) % 3], (long)(
                    Gigabyte * (smallest + ((1 - smallest) * random.NextDouble())))))]))],
            80);

        Stopwatch watch = Stopwatch.StartNew();
        BalancePlan plan = BalancePlanner.Plan(load, BalanceGoal.EvenLeaders, isEveningOut: false);
        output.WriteLine($"{topics * partitions} partitions, {plan.Moves.Count} steps, planned in {watch.ElapsedMilliseconds} ms");
        foreach (Move move in plan.Moves) Apply(load, move);

        double mean = load.Nodes.Average(node => (double)BytesOn(load, node.Id));
        Assert.All(load.Nodes, node => Assert.InRange(BytesOn(load, node.Id) / mean, 0.95, 1.05));
        Assert.InRange(plan.Moves.Sum(static move => move.Bytes) / (0.95 * mean), 1, 1.2);
        int[] leaders = [.. load.Nodes.Select(node => Partitions(load).Count(partition => partition.Replicas[0] == node.Id))];
        Assert.InRange(leaders.Max() - leaders.Min(), 0, 1);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(1, 1)]
    public void Replicas_of_a_lost_rack_share_another_only_below_the_minimum(int inSync, int moves)
    {
        NodeLoad[] nodes =
        [
            new(0, "a", NodeCondition.Up, null), new(1, "b", NodeCondition.Up, null), new(2, "c", NodeCondition.Lost, null),
            new(3, "a", NodeCondition.Up, null),
        ];
        TopicLoad topic = new("orders", [new PartitionLoad([0, 1, 2], [.. Enumerable.Range(0, inSync)], 1)]) { MinInSyncReplicas = 2 };

        BalancePlan plan = BalancePlanner.Plan(new(nodes, [topic], 80), BalanceGoal.Racks, false);

        Assert.Equal((moves, 1 - moves), (plan.Moves.Count, plan.Obstacles.Count));
    }

    [Fact]
    public void A_full_disk_gives_up_the_smallest_replica_that_is_enough()
    {
        NodeLoad[] nodes = [new(0, null, NodeCondition.Up, new(100, 0)), new(1, null, NodeCondition.Up, new(100, 0))];
        TopicLoad topic = new("orders", [InSync([0], 60), InSync([0], 20), InSync([0], 5), InSync([0], 5)]);

        BalancePlan plan = BalancePlanner.Plan(new(nodes, [topic], 80), BalanceGoal.DiskLimit, false);

        Assert.Equal(new Move("orders", 1, BalanceGoal.DiskLimit, 0, 1, 20), Assert.Single(plan.Moves));
    }

    // An evacuation or a higher replication factor may need any broker, also one that the partition has left.
    private static bool IsOptional(Move move) => move.Goal is > BalanceGoal.ReplicationFactor and not BalanceGoal.EvenLeaders;

    private static PartitionLoad InSync(int[] replicas, long bytes) => new(replicas, replicas, bytes);

    private static IEnumerable<PartitionLoad> Partitions(ClusterLoad load) => load.Topics.SelectMany(static topic => topic.Partitions);

    private static long BytesOn(ClusterLoad load, int id) =>
        Partitions(load).Where(partition => partition.Replicas.Contains(id)).Sum(static partition => partition.Bytes);

    // The controller remembers the brokers of a move in the same way.
    private static void Apply(ClusterLoad load, Move move)
    {
        ref PartitionLoad partition = ref load.Topics[int.Parse(move.Topic)].Partitions[move.Partition];
        bool settles = move is { Goal: not (BalanceGoal.Evacuation or BalanceGoal.EvenLeaders), From: not Move.NoBroker };
        int[] replicas = move.Apply(partition.Replicas);
        partition = partition with
        {
            Replicas = replicas,
            Isr = replicas,
            Settled = settles ? [.. partition.Settled, move.From, move.To] : partition.Settled,
        };
    }

    private static string? FindHarm(ClusterLoad load, Move move)
    {
        TopicLoad topic = load.Topics[int.Parse(move.Topic)];
        (int[] before, int[] after) = (topic.Partitions[move.Partition].Replicas, move.Apply(topic.Partitions[move.Partition].Replicas));
        int Racks(int[] replicas) => replicas.Select(id => load.Nodes[id].Rack).Distinct().Count();
        if (after.Distinct().Count() != after.Length) return "puts two replicas on one broker";
        if (topic.IsPinned && move.Goal > BalanceGoal.ReplicationFactor) return "moves a pinned topic";
        if (move.Goal != BalanceGoal.ReplicationFactor && after.Length != before.Length) return "changes the replication factor";
        if (move.Goal > BalanceGoal.ReplicationFactor && Racks(after) < Racks(before)) return "uses fewer racks";
        if (move.To == Move.NoBroker || move.Goal == BalanceGoal.EvenLeaders) return null;
        NodeLoad target = load.Nodes[move.To];
        return target.Condition != NodeCondition.Up ? "goes to a broker that takes no replicas"
            : BytesOn(load, move.To) + move.Bytes > 0.75 * target.Disk!.TotalBytes ? "fills a disk" : null;
    }

    private static ClusterLoad RandomCluster(Random random)
    {
        (int count, int racks) = (random.Next(3, 31), random.Next(1, 6));
        int[] used = [.. Enumerable.Range(0, random.Next(3, count + 1))];
        TopicLoad[] topics = [.. Enumerable.Range(0, random.Next(1, 12)).Select(name =>
        {
            (int factor, int? wished) = (random.Next(1, 4), random.Next(6) == 0 ? random.Next(1, 4) : null);
            double scale = Math.Pow(10, random.Next(6, 11));
            return new TopicLoad($"{name}", [.. Enumerable.Range(0, random.Next(1, 30)).Select(_ =>
                InSync([.. used.OrderBy(_ => random.Next()).Take(factor)], (long)(scale * Math.Pow(random.NextDouble(), 2))))])
            {
                ReplicasMin = wished ?? 0, ReplicasMax = wished ?? int.MaxValue, IsPinned = random.Next(8) == 0,
            };
        })];
        long meanBytes = topics.SelectMany(static topic => topic.Partitions).Sum(static partition => partition.Bytes * 2) / count;
        NodeLoad[] nodes = [.. Enumerable.Range(0, count).Select(id => new NodeLoad(
            id, $"{random.Next(racks)}", random.Next(8) == 0 ? (NodeCondition)random.Next(1, 4) : NodeCondition.Up,
            new NodeDisk(meanBytes * random.Next(2, 6), 0)))];
        return new ClusterLoad(nodes, topics, 80);
    }
}
