using KafkaCompatBroker.Simulation.Replication;
using KafkaCompatBroker.Simulation.Replication.Mirrored;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Histories of clusters with a copied topic, and bugs that they must catch. MIRROR_SEEDS sets their number.</summary>
[Trait("Group", "Slow")]
public sealed class MirrorHistoryTests
{
    private const ulong Seeds = 150;

    internal static readonly Mutant[] Mutants = Mutant.In("Broker",
    [
        new("forgets_the_stop_in_a_crash", "Partitions/Mirroring/PartitionMirror.cs", "FindOpenTransaction() is not null", "false"),
        new("admits_producers_before_it_aborts", "Partitions/Mirroring/PartitionMirror.cs",
            "MirrorPhase.Stopping) state.Mirror = MirrorPhase.Aborting;", "MirrorPhase.Stopping) state.Mirror = MirrorPhase.Open;"),
        new("acknowledges_a_copy_before_the_commit", "Handlers/Mirrors/AppendMirroredHandler.cs",
            "after.HighWatermark < result.EndOffset", "false"),
    ]);

    public static TheoryData<string> Names => [.. Mutants.Select(mutant => mutant.Name)];

    [Fact]
    public void Every_replica_is_a_prefix_of_the_source_until_the_stop_and_no_transaction_stays_open()
    {
        ulong seeds = ulong.TryParse(Environment.GetEnvironmentVariable("MIRROR_SEEDS"), out ulong count) ? count : Seeds;
        Assert.Null(MirrorSimulator.FirstViolation(0, seeds));
    }

    [Theory]
    [InlineData(202745)] // A leader's running upload is covered by the copy of the leader before.
    [InlineData(203440)] // A replica restarts with a copied marker above its high watermark.
    [InlineData(204929)]
    public void A_rare_tiered_history_keeps_it_too(ulong seed) =>
        Assert.Null(ClusterSimulator.Run(seed, isTiered: true, isMirrored: true).Violation);

    [Fact]
    public void A_repeated_registration_of_an_ended_process_does_not_replace_its_paused_successor() =>
        Assert.Null(ClusterSimulator.Run(930026, isMirrored: true).Violation);

    [Fact]
    public void No_log_is_removed_while_only_its_leader_knows_of_a_commit_and_a_former_leader_looks_more_recent() =>
        Assert.Null(ClusterSimulator.Run(802291, isMirrored: true).Violation);

    [Theory]
    [MemberData(nameof(Names))]
    public void A_bug_in_mirrors_is_caught(string name) =>
        Assert.Matches(@"^seed \d+: \w+: ", PinnedSeeds.FindViolation(name, typeof(MirrorSimulator), Seeds));
}
