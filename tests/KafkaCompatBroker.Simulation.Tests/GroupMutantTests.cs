using KafkaCompatBroker.Simulation.Groups;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>
/// Proof that the histories of groups would notice: each of these bugs in the shard breaks an invariant within some seeds.
/// </summary>
[Trait("Group", "Slow")]
public sealed class GroupMutantTests(ITestOutputHelper output)
{
    private const ulong Seeds = 6_000;

    internal static readonly Mutant[] Mutants = Mutant.In("Coordinators",
    [
        new("counts_aborted_offsets", "Groups/Offsets/OffsetTable.cs", "if (isCommit) CommitAll(groupId, offsets);",
            "CommitAll(groupId, offsets);"),
        new("lets_the_later_marker_win", "Groups/Offsets/OffsetTable.cs",
            "is not { } present || present.RecordOffset < slot.Value.RecordOffset)", "is not { } || true)"),
        new("shows_offsets_of_open_transactions", "Groups/Offsets/OffsetQueries.cs",
            "bool hasPending = requireStable && offsets.HasPending(groupId);", "bool hasPending = false;"),
        new("skips_records_of_added_partitions", "Groups/GroupShard.cs", "_starts.MetadataChanged(step, before, changes);", ""),
        new("commits_transactions_at_once", "Groups/Offsets/OffsetCommands.cs",
            "step.MarkTransactional(request.ProducerId, request.ProducerEpoch);", ""),
        new("takes_commits_of_older_generations", "Groups/Classic/ClassicGroup.cs",
            "if (generationOrEpoch != Generation) return ErrorCode.IllegalGeneration;", ""),
        new("hands_assignments_to_older_generations", "Groups/Classic/ClassicSync.cs",
            "if (request.GenerationId != group.Generation) return ErrorCode.IllegalGeneration;", ""),
        new("forgets_its_generation", "Groups/Classic/ClassicGroup.cs", "Generation = value.Generation;\n        ProtocolName",
            "Generation = 0;\n        ProtocolName"),
        new("answers_static_members_before_the_log", "Groups/Classic/ClassicGroup.cs",
            "step.Write(ClassicGroupRecords.OfReplaced(this, old, successor));", "Members.Replace(old, successor);"),
        new("gives_partitions_that_others_own", "Groups/Consumer/ConsumerGroup.cs",
            "public bool IsFree(Uuid topic, int partition) => !_owners.ContainsKey((topic, partition));",
            "public bool IsFree(Uuid topic, int partition) => true;"),
        new("forgets_what_is_to_be_given_up", "Groups/Consumer/ConsumerGroupReplay.cs",
            "PendingRevocation = Partitions(value.PartitionsPendingRevocation, value.MemberEpoch),",
            "PendingRevocation = OwnedPartitions.None,"),
        new("forgets_sessions_on_reload", "Groups/Consumer/ConsumerGroup.cs",
            "context.Timers.RenewSession(GroupId, member.MemberId, step.NowMs + context.SessionTimeoutMs(GroupId, member));", ""),
        new("gives_no_epochs_to_changed_topics", "Groups/Consumer/MemberUpdate.cs", "if (mustBump || hash != Group.MetadataHash)",
            "if (mustBump)"),
        new("upgrades_without_moving_partitions", "Groups/Consumer/ClassicConversion.cs", "if (!moving.IsEmpty)", "if (false)"),
        new("keeps_an_outdated_classic_assignment", "Groups/Consumer/ClassicConversion.cs", "isOutdated ? epoch + 1 : epoch", "epoch"),
        new("upgrades_to_epoch_zero", "Groups/Consumer/ClassicConversion.cs", "group.SetEpoch(isOutdated ? epoch + 1 : epoch,",
            "if (classic.Generation == 0) (epoch, isOutdated) = (0, false);\ngroup.SetEpoch(isOutdated ? epoch + 1 : epoch,"),
        new("forgets_the_selected_protocol", "Groups/Consumer/ClassicConversion.cs", "Offers(member, classic.ProtocolName)",
            "Offers(member, null)"),
        new("reads_a_protocol_that_is_not_offered", "Groups/Consumer/ClassicConversion.cs", "offers[0].Metadata",
            "member.MetadataFor(classic.ProtocolName ?? offers[0].Name)"),
        new("assigns_nothing_on_classic_heartbeats", "Groups/Consumer/ClassicMemberRequests.cs", "TargetAssignment.Update(update).Epoch",
            "group.TargetEpoch"),
        new("hides_new_partitions_from_classic_members", "Groups/Consumer/ClassicMemberRequests.cs", "update.UpdateEpoch(mustBump: false);",
            ""),
        new("delivers_records_once_too_often", "SharedPartitions/Delivery/DeliveryWindow.cs", "range.DeliveryCount >= limits.Deliveries",
            "range.DeliveryCount > limits.Deliveries"),
        new("prunes_the_snapshot_that_is_needed", "SharedPartitions/ShareStateShard.cs", "new PruneShareState(FirstNeededOffset)",
            "new PruneShareState(FirstNeededOffset + 1)"),
        new("gives_tasks_that_others_own", "Groups/Streams/TaskReconciliation.cs", "group.IsFree(task, member.MemberId) && ", ""),
        new("tells_tasks_only_once", "Groups/Streams/StreamsResponseBuilder.cs",
        " || group.SoftState.ShouldResendAssignment(after, owned, nowMs)", ""),
    ]);

    public static TheoryData<string> Names => [.. Mutants.Select(mutant => mutant.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_bug_in_the_shard_is_caught(string name)
    {
        var violation = PinnedSeeds.FindViolation(name, typeof(GroupSimulator), Seeds);
        output.WriteLine(violation?.Split('\n')[0] ?? "not caught");
        Assert.NotNull(violation);
    }
}
