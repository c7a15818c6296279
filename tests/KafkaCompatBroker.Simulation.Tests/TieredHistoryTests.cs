using KafkaCompatBroker.Simulation.Replication;
using KafkaCompatBroker.Simulation.Replication.Tiered;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Histories of clusters with tiered storage and a faulty object store, and bugs that they must catch.</summary>
[Trait("Group", "Slow")]
public sealed class TieredHistoryTests
{
    private const ulong Seeds = 300;

    internal static readonly Mutant[] Mutants =
    [
        .. Mutant.In("Storage",
        [
            new("deletes_a_local_segment_that_is_not_copied", "Deleting/LogTrimmer.cs", "Math.Max(provedEnd, log.LogStartOffset)",
                "log.LogEndOffset"),
            new("forgets_the_producers_of_remote_records", "Deleting/LogTrimmer.cs", "log.Producers.Found([head.NextOffset]);", ""),
            new("starts_a_tiered_log_at_its_first_local_segment", "Recovery/LogEvidence.cs",
                "Config.Tiering is not null || LacksOldestSegments", "LacksOldestSegments"),
            new("keeps_wrong_epochs_of_a_remote_part", "Remote/LogTier.cs", "if (_log.Truncations != truncations) return false;",
                "if (truncations >= 0) return false;"),
        ]),
        .. Mutant.In("Tiering",
        [
            new("takes_a_started_copy_for_finished", "Catalog/RemoteSegment.cs",
                "State == RemoteSegmentState.CopyFinished", "State <= RemoteSegmentState.CopyFinished"),
            new("misses_markers_in_later_segments", "Catalog/RemoteSegments.cs", "segment.StartOffset < to", "segment.StartOffset <= from"),
        ]),
    ];

    public static TheoryData<string> Names => [.. Mutants.Select(mutant => mutant.Name)];

    [Fact]
    public void Every_history_keeps_what_was_acknowledged_and_heals() =>
        Assert.Null(TieredSimulator.FirstViolation(0, Seeds));

    [Fact]
    public void An_empty_leader_lists_the_whole_upload_after_which_it_continues() =>
        Assert.Null(TieredSimulator.FirstViolation(813_359, 813_360));

    [Fact]
    public void One_seed_gives_one_history()
    {
        for (ulong seed = 0; seed < 10; seed++)
        {
            Assert.Equal(ClusterSimulator.Run(seed, isTiered: true).Hash, ClusterSimulator.Run(seed, isTiered: true).Hash);
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_bug_in_tiered_storage_is_caught(string name) =>
        Assert.Matches(@"^seed \d+: \w+: ", PinnedSeeds.FindViolation(name, typeof(TieredSimulator), Seeds));
}
