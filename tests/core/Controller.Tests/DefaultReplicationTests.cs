using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class DefaultReplicationTests
{
    [Theory]
    [InlineData(1, null, 1)]
    [InlineData(2, null, 1)]
    [InlineData(3, null, 3)]
    [InlineData(5, null, 3)]
    [InlineData(3, "1", 1)]
    [InlineData(3, "2", 2)]
    public void An_unset_factor_is_three_with_three_brokers(int brokers, string? set, short expected)
    {
        ControllerFixture cluster = new(brokers, properties: set is null ? [] : [("default.replication.factor", set)]);

        Assert.Equal(expected, cluster.Create("default", replicationFactor: -1).ReplicationFactor);
        Assert.Equal(1, cluster.Create("single", replicationFactor: 1).ReplicationFactor);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(10, 3)]
    public void A_broker_expects_three_only_of_a_controller_that_chooses_so(int? level, short expected)
    {
        ControllerFixture cluster = new(brokers: 3);
        cluster.Run(cluster.Controller.RegisterController(new()
        {
            ControllerId = 1,
            Features = level is { } own ? [new() { Name = OwnNodes.Feature, MaxSupportedVersion = (short)own }] : [],
        }));

        Assert.Equal(expected, DefaultReplication.Expected(cluster.Image, controllerId: 1));
    }

    [Theory]
    [InlineData(3, NodeIntent.Decommission, 2, 1)]
    [InlineData(3, NodeIntent.Decommission, 3, 3)]
    [InlineData(3, NodeIntent.Drain, 2, 3)]
    [InlineData(3, NodeIntent.Maintenance, 2, 3)]
    [InlineData(4, NodeIntent.Decommission, 2, 3)]
    public void A_broker_that_is_being_decommissioned_counts_only_if_a_topic_has_three_replicas(
        int brokers, NodeIntent intent, short existing, short expected)
    {
        ControllerFixture cluster = new(brokers);
        cluster.Create("existing", replicationFactor: existing);
        cluster.Commit([BalanceNotes.Record(cluster.Image, 3, intent)]);

        Assert.Equal(expected, cluster.Create("default", replicationFactor: -1).ReplicationFactor);
        Assert.Equal(expected == brokers, cluster.Image.Topic("default")!.Partitions[0].Replicas.Contains(3));
    }

    [Theory]
    [InlineData(1, new[] { 1, 2, 3 }, 0, 120_000)]
    [InlineData(2, new[] { 1, 2, 3 }, 119_000, 1_000)]
    [InlineData(2, new[] { 1, 2, 3, 4, 5 }, -500, 120_500)]
    [InlineData(2, new[] { 1, 2, 3 }, 120_001, 0)]
    [InlineData(2, new[] { 1, 2, 3 }, -86_400_000, 0)]
    [InlineData(3, new[] { 1, 2, 3, 4, 5 }, 0, 0)]
    [InlineData(2, new[] { 1, 2 }, 0, 0)]
    [InlineData(2, new[] { 101, 102, 103 }, 0, 0)]
    public void Only_a_new_cluster_of_combined_nodes_awaits_a_third_broker(int brokers, int[] voters, long ageMs, long expectedMs) =>
        Assert.Equal(expectedMs, DefaultReplication.AwaitsBrokersForMs(new ControllerFixture(brokers).Image, -1, voters, ageMs, null));

    [Theory]
    [InlineData(30_000, 0, 10_000)]
    [InlineData(30_000, 9_000, 1_000)]
    [InlineData(30_000, 10_001, 0)]
    [InlineData(119_000, 0, 1_000)]
    public void The_wait_ends_ten_seconds_after_all_voters_have_registered(long ageMs, long registeredForMs, long expectedMs) =>
        Assert.Equal(
            expectedMs, DefaultReplication.AwaitsBrokersForMs(new ControllerFixture(2).Image, -1, [1, 2, 3], ageMs, registeredForMs));

    [Fact]
    public void A_replica_that_is_moving_away_is_not_a_third_one()
    {
        ControllerFixture cluster = new(brokers: 3);
        cluster.Run(cluster.Controller.CreateTopics(new() { Topics = [ControllerFixture.Manual("moving", (0, [1, 3]))] }));
        cluster.Commit([BalanceNotes.Record(cluster.Image, 3, NodeIntent.Decommission)]);
        cluster.Run(cluster.Controller.AlterPartitionReassignments(
            new() { Topics = [new() { Name = "moving", Partitions = [new() { Replicas = [1, 2] }] }] }));
        Assert.Equal(3, cluster.Image.Topic("moving")!.Partitions[0].Replicas.Length);

        Assert.Equal(1, cluster.Create("default", replicationFactor: -1).ReplicationFactor);
    }

    [Fact]
    public void A_broker_counts_throughout_its_restart()
    {
        ControllerFixture cluster = new(brokers: 3);
        cluster.Create("led", partitions: 3, replicationFactor: 3);

        cluster.Heartbeat(3, wantShutDown: true);
        Assert.True(cluster.Image.Brokers[3] is { IsInControlledShutdown: true, IsFenced: false });
        Assert.Equal(3, cluster.Create("leaving", replicationFactor: -1).ReplicationFactor);
        cluster.Heartbeat(3, wantFence: true);
        Assert.Equal(3, cluster.Create("down", replicationFactor: -1).ReplicationFactor);

        PartitionImage partition = cluster.Image.Topic("leaving")!.Partitions[0];
        Assert.Equal([1, 2], partition.Isr.Order());
    }
}
