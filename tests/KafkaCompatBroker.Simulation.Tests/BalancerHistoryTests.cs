using KafkaCompatBroker.Simulation.Replication;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Histories of clusters of five brokers with the balancer on. BALANCE_SEEDS sets their number.</summary>
[Trait("Group", "Slow")]
public sealed class BalancerHistoryTests
{
    [Fact]
    public void Every_history_keeps_what_was_acknowledged_and_comes_to_rest()
    {
        ulong seeds = ulong.TryParse(Environment.GetEnvironmentVariable("BALANCE_SEEDS"), out ulong count) ? count : 150;
        long moves = 0;
        for (ulong seed = 0; seed < seeds; seed++)
        {
            ClusterResult result = ClusterSimulator.Run(seed, hasBalancer: true);
            Assert.True(result.Violation is null, $"seed {seed}: {result.Violation}");
            moves += result.BalancerMoves;
        }

        Assert.True(moves > (long)seeds, $"{moves} moves say little");
    }
}
