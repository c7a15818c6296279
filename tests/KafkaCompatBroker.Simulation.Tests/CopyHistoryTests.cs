using KafkaCompatBroker.Simulation.Copies;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Mirrors and backups keep their promises, and the histories would notice each of these bugs.</summary>
[Trait("Group", "Slow")]
public sealed class CopyHistoryTests(ITestOutputHelper output)
{
    internal static readonly Mutant[] Mutants = Mutant.In("Mirroring",
    [
        new("sets_offsets_without_all_records", "Mirrors/MirrorOffsets.cs", "if (cut.Obstacle is null)", "if (true)"),
        new("applies_a_point_that_a_purge_has_passed", "Mirrors/MirrorCut.cs", "IsOutdated |= hasSkipped;", ""),
        new("follows_log_starts_without_a_cut", "Mirrors/MirrorSet.cs", "StartMax = 0,", ""),
        new("takes_a_hidden_topic_for_deleted", "Mirrors/MirrorSet.cs", "hidden.Contains(note.Name) ? Hidden : ", ""),
        new("waits_for_a_joining_topic", "Mirrors/MirrorSet.cs", "isJoining: isComplete", "isJoining: false"),
        new("lists_topics_only_before_groups", "Clusters/PointReader.cs", "ReadTopics(rereadsProperties: false);", ""),
        new("goes_on_without_a_marker", "Clusters/MarkerWait.cs", "if (!isLate) return false;", "if (!isLate) continue;"),
        new("changes_a_stopped_topic", "Clusters/CopyingTopics.cs", "return _ids.Contains(note.TopicId);", "return true;"),
        new("passes_gaps_without_comparing_keys", "Batches/PartitionCopy.cs", "checksGaps ? _deletes : null", "null"),
        new("completes_a_first_copy_without_comparing_keys", "Batches/CopyWait.cs", "!(copy.HasUncheckedGaps &&", "!(false &&"),
        new("ends_a_backup_without_comparing_keys", "Backups/BackupPass.cs", "if (_unchecked.Count == 0) return", "return"),
        new("leaves_transactions_open_before_a_purge", "Batches/CopyCursor.cs", "_orphans.Length > 0 ? AbortOrphans() : ", ""),
        new("keeps_erased_keys_in_a_backup", "Backups/BackupLog.cs", "|= ContinuesEarlierRun(firstPointMs)", "|= false"),
        new("ignores_a_purge_during_a_backup", "Backups/BackupPass.cs", "PurgedWork.IsPossible(point, stored)", "false"),
        new("expires_the_last_point_of_a_topic", "Backups/KeepRules.cs", "!needsNoCover(topic.Name)", "false"),
        new("restores_without_steps", "Restores/RestoreSteps.cs", "(room -= stored.Bytes) >= 0", "true"),
        new("leaves_out_denials_for_everyone", "Rules/AclChanges.cs", "if (filter.HasPrincipal(AclNames.AnyUser)) return", "return"),
        new("changes_the_acls_of_a_promoted_topic", "Rules/AclRules.cs", "Promoted => new(false, false,", "Promoted => new(true, true,"),
        new("grants_beside_a_kept_restriction", "Rules/AclPlan.cs", "AclChanges.Overlap(acl, each.Acl)", "false"),
        new("restores_offsets_without_their_results", "Restores/WholePoint.cs", "lacksRecords ? [] : point.Groups", "point.Groups"),
        new("restores_positions_without_their_records", "Restores/WholePoint.cs", "positions.Length == 0 ||", "true ||"),
        new("restores_positions_first", "Restores/RestoreSteps.cs", "each.Topic.Source.HasPositions != true", "true"),
        new("mirrors_positions_at_once", "Mirrors/MirrorSet.cs", "if (source.HasPositions == false)", "if (true)"),
        new("promotes_without_comparing", "Mirrors/Promotion.cs", "!report.IsDryRun && !_verification", "false && !_verification"),
    ]);

    public static TheoryData<string> Names => [.. Mutants.Select(mutant => mutant.Name)];

    [Fact]
    public void Every_history_keeps_the_promises() => Assert.Null(CopySimulator.FirstViolation(0, 600));

    [Theory]
    [MemberData(nameof(Names))]
    public void A_bug_in_a_decision_is_caught(string name)
    {
        string? violation = PinnedSeeds.FindViolation(name, typeof(CopySimulator), 3_000);
        output.WriteLine(violation ?? "not caught");
        Assert.NotNull(violation);
    }
}
