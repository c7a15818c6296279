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
    [InlineData(9, 1)]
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
