using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// Takes things out of one log: truncation at its end, clean-up at its start. Called under the log's lock, and never during a flush.
/// </summary>
internal sealed class LogTrimmer(LogState log, LogAppender appender)
{
    public DelayedDeletions Deletions { get; } = new();

    /// <summary>Removes everything from an offset on; a batch that contains it goes as a whole.</summary>
    public void TruncateTo(long offset, long nowMs)
    {
        if (offset >= log.LogEndOffset)
        {
            // A leader that appended nothing has still recorded its epoch, which the next leader does not know.
            log.Epochs.Changed(log.Epochs.History.TruncateFromEnd(log.LogEndOffset));
            return;
        }

        if (offset < log.Segments.First.BaseOffset)
        {
            Restart(offset, nowMs);
            return;
        }

        log.Flusher.BeforeTruncation(offset);

        // From the end backwards and durably: a crash must leave no gap, nor bring old batches back in the place of new ones.
        log.Environment.CompleteOrFence("truncate", () =>
        {
            Drop(NewestFirst(log.Segments.RemoveAfter(offset)));
            EndAt(log.Segments.Active.Truncate(offset, nowMs).NextOffset, nowMs);
            log.Segments.Active.File.Flush();
        });

        // With an empty segment after a gap, no reader or replica could reach the log end offset.
        if (log.Segments.All is [.., { SizeBytes: > 0 } before, { SizeBytes: 0 }]
            && SegmentSearch.NextOffsetAt(before, before.SizeBytes) is var end && end < log.LogEndOffset && end >= log.HighWatermark)
        {
            TruncateTo(end, nowMs);
        }
    }

    /// <summary>Removes everything; the log is empty and begins at the offset.</summary>
    public void Restart(long offset, long nowMs)
    {
        Segment[] old = NewestFirst(log.Segments.All.ToArray());
        log.Environment.CompleteOrFence("truncate", () => DelayedDeletions.MarkNow(old));
        try
        {
            log.Segments.Replace([appender.NewSegment(offset, nowMs)]);
        }
        catch (DiskFullException)
        {
            // The log goes on as it was, and the next start must find it.
            log.Environment.CompleteOrFence("truncate", () =>
            {
                foreach (Segment segment in log.Segments.All) segment.Rename(life: "");
            });
            throw;
        }

        log.Environment.CompleteOrFence("truncate", () =>
        {
            log.Producers.RemoveAll(offset);
            log.Epochs.Changed(log.Epochs.History.Clear());
            log.LogStartOffset = offset;
            log.LogEndOffset = offset;
            log.Flusher.TruncatedTo(offset);
            SettleAfterTruncation(offset);
            Drop(old);
        });
    }

    /// <summary>Deletes the segments that are due; returns how many.</summary>
    public int DeleteDueSegments(long nowMs)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        LogConfig config = log.Config;
        long total = log.Segments.SizeBytes;
        int due = 0;
        while (due < all.Length && IsDue(all, due, config, total, nowMs))
        {
            total -= all[due].SizeBytes;
            due++;
        }

        if (due == 0)
        {
            return 0;
        }

        if (due == all.Length)
        {
            appender.Roll(log.LogEndOffset, nowMs);
        }

        Segment[] removed = log.Segments.RemoveFirst(due);
        MoveStart(log.Segments.First.BaseOffset);
        log.Environment.CompleteOrFence(
            "delete segments", () => Deletions.Schedule(removed, log.Producers, nowMs + log.Config.FileDeleteDelayMs));
        StorageLog.SegmentsDeleted(log.Environment.Logger, due, log.Directory, log.LogStartOffset);
        return due;
    }

    private bool IsDue(ReadOnlySpan<Segment> all, int at, LogConfig config, long totalBytes, long nowMs)
    {
        bool isActive = at == all.Length - 1;
        long upper = isActive ? log.LogEndOffset : all[at + 1].BaseOffset;
        var facts = new RetentionFacts(upper, all[at].SizeBytes, isActive);
        return RetentionPolicy.MayGo(facts, log.HighWatermark)
            && (RetentionPolicy.IsBelowStart(facts, log.LogStartOffset)
                || RetentionPolicy.IsTooMuch(facts, config, totalBytes)
                || (RetentionPolicy.UsesTime(config) && RetentionPolicy.IsTooOld(config, all[at].RetentionTimestampMs(), nowMs)));
    }

    public void MoveStart(long offset)
    {
        if (offset > log.LogStartOffset)
        {
            log.LogStartOffset = offset;
            lock (log.MemoryLock) log.Epochs.Changed(log.Epochs.History.TruncateFromStart(offset));
        }
    }

    private static Segment[] NewestFirst(Segment[] segments) => [.. segments.OrderByDescending(segment => segment.BaseOffset)];

    // The files must not reappear after a power loss, or new appends would be followed by truncated data.
    private void Drop(Segment[] segments)
    {
        DelayedDeletions.Drop(segments, log.Producers);
        if (segments.Length > 0)
        {
            log.Environment.Store.SyncDirectory(log.Directory);
        }
    }

    private void EndAt(long offset, long nowMs)
    {
        log.LogEndOffset = offset;
        log.LogStartOffset = Math.Min(offset, log.LogStartOffset);
        log.Epochs.Changed(log.Epochs.History.TruncateFromEnd(offset));
        log.Flusher.TruncatedTo(offset);
        LogRecovery.RebuildProducers(log.Producers, log.Segments, log.LogStartOffset, offset, log.Config, nowMs);
        SettleAfterTruncation(offset);
    }

    private void SettleAfterTruncation(long offset)
    {
        log.CleanedUpTo = Math.Min(log.CleanedUpTo, offset);
        log.Truncations++;
        log.NoteLastSegment();
        log.HighWatermark = Math.Min(log.HighWatermark, offset);
        log.Producers.States.HighWatermarkMovedTo(log.HighWatermark);
        log.PublishUnstable();
        if (log.Flusher.UnflushedEnds.Remove(end => end > offset || end <= log.Segments.First.BaseOffset))
        {
            log.Environment.Store.SyncDirectory(log.Directory);
        }
    }
}
