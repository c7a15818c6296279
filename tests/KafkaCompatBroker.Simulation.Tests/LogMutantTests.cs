using KafkaCompatBroker.Simulation.Logs;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Proof that the histories of logs would notice: each of these bugs in the storage breaks a rule within some seeds.</summary>
[Trait("Group", "Slow")]
public sealed class LogMutantTests(ITestOutputHelper output)
{
    private const ulong Seeds = 3_000;

    internal static readonly Mutant[] Mutants = Mutant.In("Storage",
    [
        new("compacts_what_is_undecided", "Policies/CompactionPlan.cs", "segments[at].UpperOffset <= lastStableOffset",
            "segments[at].BaseOffset < lastStableOffset"),
        new("compacts_the_active_segment_after_deleted_records", "Policies/CompactionPlan.cs", "return segments[at].BaseOffset;",
            "return Math.Max(firstDirty, segments[at].BaseOffset);"),
        new("believes_damaged_transaction_indexes", "Recovery/ClosedSegment.cs",
            "TransactionIndex.TryLoad(segment, nextOffset) :",
            "TransactionIndex.TryLoad(segment, nextOffset) ?? new TransactionIndex() :"),
        new("misses_no_index", "Recovery/ClosedSegment.cs", "if (!evidence.HasOffsetIndex(segment.BaseOffset))", "if (false)"),
        new("vouches_for_incomplete_indexes", "Flushing/LogFlusher.cs", "if (!segment.HasCompleteIndexFiles)\n                {",
            "if (false)\n                {", "if (step.IsFull) segment!.WriteIndexes(writes);",
            "_producers.Write(_producers.PendingUpTo(long.MaxValue), writes); if (step.IsFull) segment!.WriteIndexes(writes);"),
        new("is_stable_below_its_start", "LogState.cs", "Math.Max(unstable, LogStartOffset)", "unstable"),
        new("forgets_what_waits_for_flush_ms", "Flushing/LogFlusher.cs",
            "if (end == logEnd) _oldestUnflushedMs = None;", "_oldestUnflushedMs = None;"),
        new("takes_emptied_segments_for_new", "Segments/Segment.cs",
            "=> _store.SetModifiedMs(PathOf(SegmentName.LogSuffix), timestampMs);", "{ }"),
        new("keeps_the_space_of_deleted_files", "Deleting/DelayedDeletions.cs",
            "_waiting.ForEach(waiting => waiting.Segment.Dispose());", ""),
        new("finds_deleted_records_by_time", "Reading/TimestampSearch.cs",
            "record.TimestampMs >= timestampMs && record.Offset >= startOffset",
            "record.TimestampMs >= timestampMs"),
        new("compacts_before_it_flushes", "Compaction/LogCompactor.cs", "Syncing(pace, () => log.Flusher.Flush(logEndOffset));", ""),
        new("skips_the_group_that_retention_has_shortened", "Compaction/LogCompactor.cs",
            "segments[at + count].BaseOffset, cleaner, truncations, pace, wallClockMs))",
            "segments[at + count].BaseOffset, cleaner, truncations, pace, wallClockMs) && !HasExpired(segments[at]))"),
        new("inherits_from_deleted_logs", "Directories/LogCreation.cs", "housekeeping.Forget(directory, name);", ""),
        new("takes_a_lost_end_for_compaction", "Recovery/LogLoader.cs", "!_log.UnflushedEnds.IsAnyLost(end, nextBaseOffset)", "true"),
        new("writes_a_recovery_state_before_the_records", "Appending/RecoveryStateWriter.cs",
            "writes.Sync(() => log.Flusher.Flush(state.End.NextOffset));", ""),
    ]);

    public static TheoryData<string> Names => [.. Mutants.Select(mutant => mutant.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_bug_in_the_storage_is_caught(string name)
    {
        var violation = PinnedSeeds.FindViolation(name, typeof(LogSimulator), Seeds);
        output.WriteLine(violation?.Split('\n')[0] ?? "not caught");
        Assert.NotNull(violation);
    }
}
