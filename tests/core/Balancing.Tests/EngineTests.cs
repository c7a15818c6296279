using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Balancing.Tests;

public sealed class EngineTests
{
    private const string FollowerRate = "follower.replication.throttled.rate";

    [Fact]
    public void Nothing_moves_by_default()
    {
        BalancedCluster cluster = WithOrders(3);
        cluster.Fixture.Start(4);
        cluster.Fixture.Heartbeat(1, wantFence: true);
        long offset = cluster.Image.Offset;

        cluster.Round();
        cluster.Round(afterMs: 3_600_000);

        Assert.Equal(offset, cluster.Image.Offset);
    }

    [Fact]
    public void A_new_controller_finishes_a_drain_and_leaves_no_throttle()
    {
        BalancedCluster cluster = WithOrders(4);
        cluster.Command(BalanceOperation.Decommission, 4);
        cluster.Round();
        Assert.Equal(6, cluster.Throttles.Count());

        cluster.Engine = new BalanceEngine();
        cluster.Run(10);
        Assert.Equal((0, true), (cluster.ReplicasOn(4), cluster.Image.Brokers.ContainsKey(4)));
        cluster.Fixture.Heartbeat(4, wantFence: true);
        cluster.Run(2);

        Assert.Equal([1, 2, 3], cluster.Image.Brokers.Keys);
        Assert.Empty(cluster.Throttles);
        Assert.Empty(OwnNotes.Of(cluster.Image));
    }

    [Theory]
    [InlineData(3, 1_000, "already has a replica")]
    [InlineData(4, 13, @"no suitable broker has room.* the disk of broker \d would be (7[6-9]|8\d)% full. The limit for a move is 75%")]
    public void A_drain_that_can_never_finish_is_refused(int brokers, int partitionsPerDisk, string reason)
    {
        BalancedCluster cluster = WithOrders(brokers);
        cluster.DiskBytes = partitionsPerDisk * BalancedCluster.PartitionBytes;

        string? message = cluster.Command(BalanceOperation.Drain, 3).ErrorMessage;

        Assert.Matches($"orders .* cannot leave broker 3: .*{reason}", message);
        Assert.Empty(OwnNotes.Of(cluster.Image));
    }

    [Theory]
    [InlineData(1, 30, true)]
    [InlineData(1, 10, false)]
    [InlineData(2, 30, false)]
    public void Only_a_minority_that_stays_away_is_replaced(int killed, int seconds, bool isReplaced)
    {
        BalancedCluster cluster = WithOrders(4, ("balance.mode", "repair"), ("balance.lost.after.ms", "20000"));
        for (int id = 1; id <= killed; id++) cluster.Fixture.Heartbeat(id, wantFence: true);

        cluster.Run(seconds);

        Assert.Equal(isReplaced ? 0 : 9, cluster.ReplicasOn(1));
        Assert.All(cluster.Partitions, static partition => Assert.Equal(3, partition.Replicas.Length));
    }

    [Fact]
    public void The_time_until_a_broker_is_lost_does_not_run_while_half_are_fenced()
    {
        BalancedCluster cluster = WithOrders(4, ("balance.mode", "repair"), ("balance.lost.after.ms", "20000"));
        cluster.Fixture.Heartbeat(1, wantFence: true);
        cluster.Fixture.Heartbeat(2, wantFence: true);
        cluster.Run(30);

        cluster.Fixture.Heartbeat(1);
        cluster.Run(15);
        Assert.Equal(9, cluster.ReplicasOn(2));

        cluster.Run(15);
        Assert.Equal(0, cluster.ReplicasOn(2));
    }

    [Fact]
    public void Repairs_are_cancelled_when_the_lost_broker_returns()
    {
        BalancedCluster cluster = WithOrders(4, ("balance.mode", "repair"));
        cluster.Fixture.Heartbeat(1, wantFence: true);
        cluster.Round();
        cluster.Round(afterMs: 1_800_000);
        Assert.Contains(cluster.Partitions, static partition => partition.IsReassigning);

        cluster.Fixture.Heartbeat(1);
        cluster.Run(3);

        Assert.Equal(9, cluster.ReplicasOn(1));
        Assert.Empty(cluster.Throttles);
    }

    [Fact]
    public void A_rising_replication_factor_never_requires_more_replicas_than_are_in_sync()
    {
        BalancedCluster cluster = new(3, ("min.insync.replicas", "2"), ("balance.mode", "repair"));
        cluster.Fixture.Create("__consumer_offsets", 30, 1);
        string? Minimum() => cluster.Image.ConfigsOf(ConfigResource.Topic("__consumer_offsets")).GetValueOrDefault("min.insync.replicas");

        cluster.Run(20, () => Assert.All(
            cluster.Partitions, partition =>
                Assert.True(partition.Isr.Length >= Math.Min(partition.Replicas.Length, int.Parse(Minimum() ?? "2")))));

        Assert.All(cluster.Partitions, static partition => Assert.Equal(3, partition.Isr.Length));
        Assert.Null(Minimum());
    }

    [Fact]
    public void A_held_minimum_leaves_offline_partitions_their_candidates()
    {
        BalancedCluster cluster = new(3, ("min.insync.replicas", "2"), ("balance.mode", "repair"));
        cluster.Fixture.Create("__consumer_offsets", 30, 1);
        cluster.Run(1);
        Assert.Equal("1", cluster.Image.ConfigsOf(ConfigResource.Topic("__consumer_offsets"))["min.insync.replicas"]);

        cluster.Fixture.Heartbeat(1, wantFence: true);

        Assert.Contains(cluster.Partitions, static partition => partition.Leader == PartitionImage.NoLeader);
        cluster.Run(20, () => Assert.All(
            cluster.Partitions, static partition => Assert.NotEmpty(partition.Isr.Concat(partition.EligibleLeaderReplicas))));
    }

    [Fact]
    public void Maintenance_is_for_one_broker_at_a_time_and_ends_with_the_same_leaders()
    {
        BalancedCluster cluster = WithOrders(3, ("min.insync.replicas", "2"));
        int[] leaders = [.. cluster.Partitions.Select(static partition => partition.Leader)];

        cluster.Command(BalanceOperation.MaintenanceUntilRestart, 1);
        Assert.Contains("still leads", cluster.Status.Nodes[0].StopObstacle);
        cluster.Run(5);
        cluster.Fixture.Commit(cluster.Fixture.Controller.BalanceLeaders(100));
        Assert.Equal((0, null), (cluster.Status.Nodes[0].Leaders, cluster.Status.Nodes[0].StopObstacle));
        Assert.Equal(ErrorCode.NotEnoughReplicas, cluster.Command(BalanceOperation.Maintenance, 2).ErrorCode);
        Assert.Contains("nodes resume 1", cluster.Command(BalanceOperation.Maintenance, 2).ErrorMessage);
        cluster.Fixture.Start(1);
        cluster.Run(8);

        Assert.Equal(leaders, cluster.Partitions.Select(static partition => partition.Leader));
        Assert.Empty(OwnNotes.Of(cluster.Image));
    }

    [Fact]
    public void The_only_replica_in_sync_may_not_stop_during_a_move()
    {
        BalancedCluster cluster = new(2);
        cluster.Fixture.Create("moving", 1, 1);
        int source = cluster.Image.Topic("moving")!.Partitions[0].Leader;

        cluster.Reassign("moving", 0, [3 - source]);

        string? reason = new StopSafety(cluster.Image, static _ => 1, cluster.Quorum, source).FindAvoidable()?.Reason;
        Assert.EndsWith($"moving; node {3 - source} is down or behind", reason);
    }

    [Fact]
    public void An_operators_layout_and_rate_stay_until_the_topic_is_adopted()
    {
        BalancedCluster cluster = WithOrders(3, ("balance.mode", "auto"));
        cluster.Fixture.Alter(ConfigResource.AllBrokers, FollowerRate, 0, "1234");
        cluster.Fixture.Start(4);
        cluster.Round();
        foreach ((int index, _) in cluster.Partitions.Index().Where(static entry => entry.Item.IsReassigning).ToArray())
        {
            cluster.Reassign("orders", index, null);
        }

        cluster.Run(3);
        cluster.Round(afterMs: 3_600_000);
        cluster.Run(15);
        Assert.Equal(0, cluster.ReplicasOn(4));
        Assert.Equal([FollowerRate], cluster.Throttles);
        Assert.Equal("1234", cluster.Image.ConfigsOf(ConfigResource.AllBrokers)[FollowerRate]);

        cluster.Command(BalanceOperation.Adopt, topic: "orders");
        cluster.Command(BalanceOperation.BalanceOnce);
        cluster.Run(15);
        Assert.Equal(9, cluster.ReplicasOn(4));
    }

    [Fact]
    public void A_drain_does_not_restart_a_move_that_an_operator_has_cancelled()
    {
        BalancedCluster cluster = WithOrders(4);
        cluster.Command(BalanceOperation.Drain, 4);
        cluster.Round();

        cluster.Reassign("orders", cluster.Status.Moves[0].PartitionIndex, null);
        cluster.Run(30);

        Assert.Equal(1, cluster.ReplicasOn(4));
        Assert.Contains("an operator's reassignment", Assert.Single(cluster.Status.Obstacles));
    }

    [Fact]
    public void The_rate_rises_up_to_eight_times_while_moves_do_not_catch_up()
    {
        BalancedCluster cluster = WithOrders(4, ("balance.bytes.per.second", "1000"));
        cluster.Command(BalanceOperation.Drain, 4);

        for (int round = 0; round < 30; round++) cluster.Round(afterMs: 30_000);

        Assert.Equal("8000", cluster.Image.ConfigsOf(ConfigResource.AllBrokers)[FollowerRate]);
    }

    [Fact]
    public void New_topics_avoid_a_drained_broker()
    {
        BalancedCluster cluster = new(4);
        cluster.Command(BalanceOperation.Drain, 4);

        cluster.Fixture.Create("orders", 12, 3);

        Assert.Equal(0, cluster.ReplicasOn(4));
    }

    private static BalancedCluster WithOrders(int brokers, params (string Name, string Value)[] properties)
    {
        BalancedCluster cluster = new(brokers, properties);
        cluster.Fixture.Create("orders", 12, 3);
        return cluster;
    }
}
