using KafkaCompatBroker.Balancing.Commands;

namespace KafkaCompatBroker.Balancing.Tests;

/// <summary>Who takes over the leaderships of a broker that stops.</summary>
public sealed class SuccessorTests
{
    [Theory]
    [InlineData(1, 60)]
    [InlineData(20, 3)]
    public void Balancing_reorders_followers_that_were_placed_in_a_fixed_cycle(int topics, int partitions)
    {
        BalancedCluster cluster = new(3);
        for (int topic = 0; topic < topics; topic++)
        {
            cluster.Fixture.Create($"t{topic}", partitions, 3);
            foreach (var (index, partition) in cluster.Image.Topic($"t{topic}")!.Partitions.Index())
            {
                cluster.Reassign($"t{topic}", index, [partition.Leader, (partition.Leader % 3) + 1, ((partition.Leader + 1) % 3) + 1]);
            }
        }

        int[] leaders = [.. cluster.Partitions.Select(static partition => partition.Leader)];
        cluster.Command(BalanceOperation.BalanceOnce);
        cluster.Run(10, () => Assert.Equal(leaders, cluster.Partitions.Select(static partition => partition.Leader)));
        cluster.Fixture.Heartbeat(3, wantFence: true);

        Assert.Equal([30, 30], cluster.Partitions.CountBy(static partition => partition.Leader).Select(static led => led.Value));
    }

    [Theory]
    [InlineData(3, 2)]
    [InlineData(3, 3)]
    [InlineData(6, 2)]
    [InlineData(6, 3)]
    public void A_higher_replication_factor_spreads_the_successors(int brokers, short factor)
    {
        BalancedCluster cluster = new(brokers);
        cluster.Fixture.Create("t", 10 * brokers * (brokers - 1));

        cluster.Command(BalanceOperation.ChangeReplicationFactor, topic: "t", factor: factor);
        cluster.Run(40);

        int mean = 10 * (brokers - 1) * factor;
        Assert.All(cluster.Image.Brokers.Keys, id => Assert.InRange(cluster.ReplicasOn(id), mean - 2, mean + 2));
        Assert.All(
            cluster.Partitions.CountBy(static partition => (partition.Replicas[0], partition.Replicas[1])),
            static pair => Assert.InRange(pair.Value, 7, 13));
    }
}
