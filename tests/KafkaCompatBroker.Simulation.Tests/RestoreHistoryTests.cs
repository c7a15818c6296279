using KafkaCompatBroker.Simulation.Replication.Restored;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Histories of a tiered partition whose disks are restored, and bugs that they must catch.</summary>
[Trait("Group", "Slow")]
public sealed class RestoreHistoryTests
{
    private const ulong Seeds = 200;
    private const ulong SearchedSeeds = 2_000;

    internal static readonly Mutant[] Mutants =
    [
        .. Mutant.In("Controller",
        [
            new("counts_the_epochs_of_tiered_partitions", "TieredEpochs.cs", "Math.Max(whole.LeaderEpoch, epoch)", "whole.LeaderEpoch"),
        ]),
        .. Mutant.In("Tiering",
        [
            new("continues_after_another_history", "Upkeep/RemoteHeads.cs", "head.Lineage().EpochOf(end - 1) == replica.LastEpoch", "true"),
            new("rebuilds_without_comparing_counted_epochs", "Metadata/RebuildCheck.cs", "unlisted.Count == 0", "unlisted.Count >= 0"),
            new("searches_for_markers_across_a_gap", "Catalog/RemoteSegments.cs", "return offset;", "return long.MaxValue;"),
        ]),
    ];

    public static TheoryData<string> Names => [.. Mutants.Select(mutant => mutant.Name)];

    [Fact]
    public void No_restore_or_rebuild_changes_a_record() => Assert.Null(RestoreSimulator.FirstViolation(0, Seeds));

    [Fact]
    public void A_missing_segment_whose_needed_records_are_in_others_stops_no_committed_read() =>
        Assert.Null(RestoreSimulator.FirstViolation(1_611, 1_612));

    [Fact]
    public void One_seed_gives_one_history()
    {
        for (ulong seed = 0; seed < 5; seed++) Assert.Equal(RestoreSimulator.Run(seed, null).Hash, RestoreSimulator.Run(seed, null).Hash);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_bug_in_the_handling_of_restores_is_caught(string name) =>
        Assert.Matches(@"^seed \d+: \w+: ", PinnedSeeds.FindViolation(name, typeof(RestoreSimulator), SearchedSeeds));
}
