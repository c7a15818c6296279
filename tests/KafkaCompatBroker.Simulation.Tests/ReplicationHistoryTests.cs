using KafkaCompatBroker.Simulation.Replication;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Histories of clusters; the console runner takes any number. A failure names the command that repeats it.</summary>
public sealed class ReplicationHistoryTests
{
    private const ulong Seeds = 2_000;

    // Only one history in some thousands reaches RetryBehindFiveBatches.
    private const ulong SeedOfLateRetry = 3_185;

    [Fact]
    public void Every_history_keeps_what_was_acknowledged_and_heals()
    {
        HashSet<Situation> missed = [.. Enum.GetValues<Situation>()];
        long acknowledged = 0;
        for (ulong seed = 0; seed < Seeds; seed++)
        {
            ClusterResult result = ClusterSimulator.Run(seed);
            Assert.True(result.Violation is null, $"replication --seeds {seed}-{seed}: {result.Violation}");
            missed.ExceptWith(result.Reached);
            acknowledged += result.Acknowledged;
        }

        ClusterResult lateRetry = ClusterSimulator.Run(SeedOfLateRetry);
        Assert.Null(lateRetry.Violation);
        missed.ExceptWith(lateRetry.Reached);
        Assert.Empty(missed);
        Assert.True(acknowledged > 15_000, $"{acknowledged} writes say little");
    }

    [Theory]
    [InlineData(3527)] // A follower differs below the leader's log start.
    [InlineData(13023)] // The leader's first batch overlaps such a follower.
    [InlineData(10423)] // The registration of a start that has ended overtakes that of the next.
    public void A_rare_history_keeps_it_too(ulong seed) => Assert.Null(ClusterSimulator.Run(seed).Violation);

    [Fact]
    public void One_seed_gives_one_history()
    {
        HashSet<ulong> hashes = [];
        for (ulong seed = 0; seed < 30; seed++)
        {
            ulong hash = ClusterSimulator.Run(seed).Hash;
            Assert.Equal(hash, ClusterSimulator.Run(seed).Hash);
            Assert.True(hashes.Add(hash));
        }
    }
}
