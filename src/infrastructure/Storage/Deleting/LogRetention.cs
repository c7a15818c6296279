using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Deleting;

/// <summary>Deletes the old segments of one log in three steps: the log start offset moves, it is recorded, and then they go.</summary>
internal sealed class LogRetention(LogState log, LogTrimmer trimmer)
{
    private const string Operation = "delete segments";

    private bool _isDeletingCopied;

    /// <summary>Runs all steps and waits for their syncs. Returns how many segments have gone.</summary>
    public int Apply(long wallClockMs)
    {
        Segment[] before = log.Segments.All.ToArray();
        MoveStart(wallClockMs);
        long startOffset = log.LogStartOffset;
        if (log.IsReplica && log.RecordedStartOffset < startOffset) log.Environment.TryWriteLogStarts();
        if (log.Config.Tiering is { IsCopyDisabled: false } tiering) DeleteCopied(tiering, wallClockMs);
        else DeleteBelow(startOffset, wallClockMs);
        return before.Count(segment => !log.Segments.Contains(segment));
    }

    /// <summary>The first step. The caller has to record the log start offset.</summary>
    public void MoveStart(long wallClockMs)
    {
        if (log.Config.Tiering is { IsCopyDisabled: false }) return;
        log.ChangeSegments(Operation, () => trimmer.MoveStartPastDueSegments(wallClockMs));
    }

    /// <summary>The last step. It waits for no sync.</summary>
    public void DeleteSegments(long wallClockMs)
    {
        DeleteBelow(log.RecordedStartOffset, wallClockMs);
        if (log.Config.Tiering is not { IsCopyDisabled: false } tiering || Interlocked.Exchange(ref _isDeletingCopied, true)) return;
        log.Environment.Lane.Post(() =>
        {
            DeleteCopied(tiering, wallClockMs);
            Volatile.Write(ref _isDeletingCopied, false);
        });
    }

    private void DeleteBelow(long offset, long wallClockMs)
    {
        if (offset > log.Segments.First.BaseOffset) trimmer.DeleteSegmentsBelow(offset, wallClockMs);
    }

    // No checkpoint has the local start offset, so each deletion is durable before the next: a power loss must leave no gap.
    private void DeleteCopied(TieredLogConfig tiering, long wallClockMs) => log.AttemptOnFiles(Operation, writes =>
    {
        for (bool isDeleted = true; isDeleted && log.Config.Tiering == tiering;)
        {
            log.ChangeSegments(Operation, () => isDeleted = trimmer.DeleteCopiedSegment(tiering, wallClockMs));
            if (isDeleted) writes.SyncDirectory(log.Directory);
        }
    });
}
