using KafkaCompatBroker.Simulation.Replication;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Histories of clusters; the console runner takes any number. A failure names the command that repeats it.</summary>
[Trait("Group", "Slow")]
public sealed class ReplicationHistoryTests
{
    private const ulong Seeds = 2_000;

    // Situations that few histories reach. A change of the histories moves them: the console runner prints the seeds that reach them now.
    private static readonly Dictionary<Situation, ulong> RareSeeds = new()
    {
        [Situation.FollowerDiffersBelowLogStart] = 3_678,
        [Situation.FirstBatchOverlapsFollower] = 1_399,
        [Situation.RegistrationOvertaken] = 689,
        [Situation.RetryBehindFiveBatches] = 71,
    };

    public static TheoryData<Situation> RareSituations => [.. RareSeeds.Keys];

    [Fact]
    public void Every_history_keeps_what_was_acknowledged_and_heals()
    {
        HashSet<Situation> missed = [.. Enum.GetValues<Situation>().Except(RareSeeds.Keys)];
        long acknowledged = 0;
        for (ulong seed = 0; seed < Seeds; seed++)
        {
            ClusterResult result = ClusterSimulator.Run(seed);
            Assert.True(result.Violation is null, $"replication --seeds {seed}-{seed}: {result.Violation}");
            missed.ExceptWith(result.Reached);
            acknowledged += result.Acknowledged;
        }

        Assert.Empty(missed);
        Assert.True(acknowledged > 15_000, $"{acknowledged} writes say little");
    }

    [Theory]
    [MemberData(nameof(RareSituations))]
    public void A_rare_history_keeps_it_too(Situation situation)
    {
        ClusterResult result = ClusterSimulator.Run(RareSeeds[situation]);

        Assert.Null(result.Violation);
        Assert.True(result.Reached.Contains(situation), $"Find another seed for {situation} with: replication --seeds 0-9999");
    }

    [Fact]
    public void Records_that_a_leader_committed_without_appending_survive_the_loss_of_its_log() =>
        Assert.Null(ClusterSimulator.Run(5_784).Violation);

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
