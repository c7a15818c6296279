using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Appending;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Deleting;

/// <summary>
/// Takes things out of one log: truncation at its end, clean-up at its start. Called under the log's lock and that of its files.
/// </summary>
internal sealed class LogTrimmer(LogState log, LogAppender appender)
{
    public DelayedDeletions Deletions { get; } = new();

    /// <summary>As of the last check of retention; null if no timestamp holds it back.</summary>
    public FutureSegment? FutureSegment { get; private set; }

    /// <summary>Removes everything from an offset on; a batch that contains it goes as a whole.</summary>
    public void TruncateTo(long offset, long wallClockMs, KeptTruncation? kept = null)
    {
        if (offset >= log.Segments.Active.End.NextOffset)
        {
            // A leader that appended nothing has still recorded its epoch, which the next leader does not know.
            log.Epochs.Changed(log.Epochs.History.TruncateFromEnd(log.LogEndOffset));
            return;
        }

        if (offset < log.Segments.First.BaseOffset)
        {
            // A log that began at the offset would forget its remote part. An empty one restores it from the leader.
            Restart(log.LogStartOffset < Math.Min(offset, log.LocalStartOffset) ? 0 : offset, wallClockMs, kept);
            return;
        }

        log.Flusher.BeforeTruncation(offset);

        // From the end backwards and durably: a crash must leave no gap, nor bring old batches back in the place of new ones.
        log.Environment.CompleteOrFence("truncate", () =>
        {
            log.RecoveryState.DeleteIfAbove(offset);
            if (offset < log.Segments.Active.BaseOffset) NoteEndBeforeRemoval();
            Segment[] removed = NewestFirst(log.Segments.RemoveAfter(offset));
            Segment active = log.Segments.Active;

            // That file names the removed successor, which a later start would report as lost.
            if (removed.Length > 0) log.Environment.Store.Delete(active.PathOf(SegmentName.ChecksumSuffix));
            kept?.Take(removed);
            Drop(removed);
            long nextOffset = active.Truncate(offset, wallClockMs).NextOffset;
            if (active.Transactions.IsIncomplete) AbortedTransactionReader.Rebuild(log, active, active.Transactions);
            EndAt(nextOffset, wallClockMs);
            active.File.Flush();
        });

        // With an empty segment after a gap, no reader or replica could reach the log end offset.
        if (log.Segments.All is [.., var before, { SizeBytes: 0 }] && (before.SizeBytes > 0 || log.Gaps.IsSet)
            && SegmentSearch.NextOffsetAt(before, before.SizeBytes) is var end && end < log.LogEndOffset && end >= log.HighWatermark)
        {
            TruncateTo(end, wallClockMs);
        }
    }

    /// <summary>Removes everything; the log is empty and begins at the offset.</summary>
    public void Restart(long offset, long wallClockMs, KeptTruncation? kept = null)
    {
        Segment[] old = ReplaceSegments(offset, wallClockMs, kept);
        log.Environment.CompleteOrFence("truncate", () =>
        {
            log.Producers.RemoveAll(offset);
            log.Epochs.Changed(log.Epochs.History.Clear());
            log.RestartEmptyAt(offset);
            log.Flusher.TruncatedTo(offset);
            SettleAfterTruncation(offset);
            Drop(old);
        });
    }

    /// <summary>
    /// Removes everything; the log continues after its remote part. The epochs and the snapshot are durable before the segment that needs
    /// them exists. A crash before that leaves an empty log, whose recovery discards both.
    /// </summary>
    public void RestartAfter(LogHead head, long wallClockMs)
    {
        Restart(0, wallClockMs);
        IFileStore store = log.Environment.Store;
        string snapshot = Path.Combine(log.Directory, SegmentName.Of(head.NextOffset, SegmentName.SnapshotSuffix));
        Segment[] empty;
        try
        {
            log.Epochs.Changed(true);
            store.Write(snapshot, head.Snapshot, durable: true);
            log.Epochs.Write(head.Epochs, SyncedWrites.Direct(store));
            empty = ReplaceSegments(head.NextOffset, wallClockMs, kept: null, () => store.SyncDirectory(log.Directory));
        }
        catch (DiskFullException)
        {
            log.Environment.CompleteOrFence("truncate", () => store.Delete(snapshot));
            throw;
        }

        log.Environment.CompleteOrFence("truncate", () =>
        {
            log.AdvanceEnd(head.NextOffset);
            log.Epochs.History.Load(head.Epochs);
            log.MoveStart(Math.Min(head.LogStartOffset, head.NextOffset));
            log.MoveHighWatermark(head.NextOffset);
            log.Producers.Found([head.NextOffset]);
            ProducerReplay.Rebuild(
                log.Producers, log.Segments, log.LogStartOffset, log.HighWatermark, head.NextOffset, log.Config,
                log.Environment.ProducerClockMs(log.Config, wallClockMs));
            SettleAfterTruncation(head.NextOffset);
            Drop(empty);
        });
    }

    /// <summary>
    /// Deletes the oldest local segment of a tiered log if it is due and copied; false if it stays. An active segment that is due is
    /// rolled, so that it can be copied.
    /// </summary>
    public bool DeleteCopiedSegment(TieredLogConfig tiering, long wallClockMs)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        LogConfig local = LocalConfig(log, tiering);
        bool isDue = IsDue(log, all, 0, local, log.Segments.SizeBytes, LocalLimit(log, tiering, wallClockMs));
        NoteFutureSegment(isDue ? [] : all, local, "local.retention", wallClockMs);
        if (!isDue) return false;
        if (all.Length == 1 && !TryRoll(wallClockMs)) return false;
        long provedEnd = Math.Min(log.CopiedEndOffset, log.ProvedEndOffset);
        if (log.Segments.All[1].BaseOffset > Math.Max(provedEnd, log.LogStartOffset)) return false;

        // Its producers are otherwise known only from the snapshot at its end, for which an earlier flush may have had no room.
        if (log.Producers.PendingUpTo(log.Segments.All[1].BaseOffset).Length > 0)
        {
            if (!log.Flusher.IsBehind) log.Flusher.FlushSoon(log.Segments.Active.BaseOffset);
            return false;
        }

        DeleteFirst(1, wallClockMs);
        return true;
    }

    /// <summary>Moves the log start offset past the segments that retention makes due. They stay until that is recorded.</summary>
    public void MoveStartPastDueSegments(long wallClockMs)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        LogConfig config = log.Config;
        long total = log.Segments.SizeBytes;
        AgeLimit limit = AgeLimit.Of(config, log.Environment.ReadClock(wallClockMs));
        int due = 0;
        while (due < all.Length && IsDue(log, all, due, config, total, limit)) total -= all[due++].SizeBytes;
        NoteFutureSegment(all[due..], config, "retention", wallClockMs);
        NoteFutureDates(all[due..], limit);
        if (due == all.Length && !TryRoll(wallClockMs)) due--;
        if (due > 0) log.MoveStart(log.Segments.All[due].BaseOffset);
        if (IsKeptByItsWrites(log.Segments.Active, config, limit)) TryRoll(wallClockMs);
    }

    /// <summary>Deletes the segments wholly below an offset and the log start offset. It takes the locks itself.</summary>
    public void DeleteSegmentsBelow(long offset, long wallClockMs) => log.FilesLock.Change(() =>
    {
        if (!log.IsClosed) DeleteFirst(SegmentList.Floor(log.Segments.All, Math.Min(offset, log.LogStartOffset)), wallClockMs);
    });

    /// <summary>
    /// Spares a flush the segments below the recorded log start offset. It cannot just skip them: after a power loss, a hole in one would
    /// end the log there. It takes the locks itself.
    /// </summary>
    public void DeleteUnsyncedBelowStart()
    {
        if (log.Flusher.RecoveryPoint >= log.RecordedStartOffset) return;
        DeleteSegmentsBelow(log.RecordedStartOffset, log.Segments.Active.LastUsedMs);
    }

    /// <summary>The offset up to which the local retention of a tiered log would delete full segments. It needs no lock.</summary>
    public static long DueLocalEnd(LogState log, TieredLogConfig tiering, long wallClockMs)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        LogConfig local = LocalConfig(log, tiering);
        long total = log.Segments.SizeBytes;
        AgeLimit limit = LocalLimit(log, tiering, wallClockMs);
        int due = 0;
        while (due < all.Length - 1 && IsDue(log, all, due, local, total, limit)) total -= all[due++].SizeBytes;
        return all[due].BaseOffset;
    }

    private void NoteFutureSegment(ReadOnlySpan<Segment> kept, LogConfig config, string retention, long wallClockMs)
    {
        FutureSegment? before = FutureSegment;
        FutureSegment = kept is [{ SizeBytes: > 0 }, _, ..] && RetentionPolicy.UsesTime(config)
            ? FutureSegment.Of(kept[0].BaseOffset, kept[1].BaseOffset, TimestampMs(kept), wallClockMs) : null;
        if (FutureSegment is not { } found || found == before) return;
        StorageLog.FutureTimestamp(log.Environment.Logger, log.Directory, found.BaseOffset, found.TimestampMs, retention, found.NextOffset);
    }

    // All are noticed together with the oldest. Otherwise each would begin its wait only when the one before it has been deleted.
    private void NoteFutureDates(ReadOnlySpan<Segment> kept, in AgeLimit limit)
    {
        if (kept is not [{ SizeBytes: > 0 } oldest, ..] || !limit.IsOld(TimestampMs(kept))) return;
        if (AgeLimit.FindFutureDate(oldest.ReadAcceptedMs(), oldest.FutureDate, limit.Now) is not { } found) return;
        if (found != oldest.FutureDate) StorageLog.FutureFile(log.Environment.Logger, log.Directory, oldest.BaseOffset, found.AcceptedMs);
        foreach (Segment segment in kept)
        {
            segment.FutureDate = AgeLimit.FindFutureDate(segment.ReadAcceptedMs(), segment.FutureDate, limit.Now);
        }
    }

    /// <summary>It waits for no sync: housekeeping lowers the checkpoint in the background, and the next check then rolls.</summary>
    public bool TryRoll(long wallClockMs)
    {
        if (log.Flusher.IsCheckpointAhead) return false;
        appender.Roll(log.LogEndOffset, wallClockMs);
        return true;
    }

    // On a busy disk a rename or a deletion takes a second, so appends are kept out only while the lists change.
    private void DeleteFirst(int count, long wallClockMs)
    {
        if (count <= 0) return;
        Segment[] removed;
        long[] snapshots;
        lock (log.Lock)
        {
            try
            {
                removed = log.Segments.RemoveFirst(count);
                snapshots = log.Producers.Forget(removed.Select(static segment => segment.BaseOffset));
            }
            catch (Exception cause)
            {
                log.Environment.Interrupted(cause);
                throw;
            }
        }

        log.Environment.CompleteOrFence("delete segments", () =>
        {
            Deletions.Schedule(removed, Deadlines.After(wallClockMs, log.Config.FileDeleteDelayMs));
            log.Producers.DeleteFiles(snapshots);
        });
        log.Flusher.UnflushedEnds.Remove(end => end <= log.Segments.First.BaseOffset);
        StorageLog.SegmentsDeleted(log.Environment.Logger, count, log.Directory, log.LogStartOffset);
    }

    private static LogConfig LocalConfig(LogState log, TieredLogConfig tiering) =>
        log.Config with { IsDeleted = true, RetentionMs = tiering.LocalRetentionMs, RetentionBytes = tiering.LocalRetentionBytes };

    private static AgeLimit LocalLimit(LogState log, TieredLogConfig tiering, long wallClockMs) =>
        AgeLimit.OfLocalCopy(tiering.LocalRetentionMs, log.Environment.ReadClock(wallClockMs));

    private static bool IsDue(LogState log, ReadOnlySpan<Segment> all, int at, LogConfig config, long totalBytes, in AgeLimit limit)
    {
        bool isActive = at == all.Length - 1;
        long upper = isActive ? log.LogEndOffset : all[at + 1].BaseOffset;
        var facts = new RetentionFacts(upper, all[at].SizeBytes, isActive);
        return RetentionPolicy.MayGo(facts, log.HighWatermark)
            && (RetentionPolicy.IsBelowStart(facts, log.LogStartOffset)
                || RetentionPolicy.IsTooMuch(facts, config, totalBytes)
                || (RetentionPolicy.UsesTime(config) && IsTooOld(all[at..], limit)));
    }

    // The file's time is read only for a segment that would be deleted otherwise.
    private static bool IsTooOld(ReadOnlySpan<Segment> segments, in AgeLimit limit) =>
        TimestampMs(segments) is var timestampMs && limit.IsOld(timestampMs)
        && limit.HasExpired(timestampMs, segments[0].ReadAcceptedMs(), segments[0].FutureDate);

    // segment.ms counts in timestamps, which may stand still, as when a producer sends seconds. Each write would then renew the segment.
    private static bool IsKeptByItsWrites(Segment active, LogConfig config, in AgeLimit limit) =>
        RetentionPolicy.UsesTime(config) && active.SizeBytes > 0
        && limit.Now.WallClockMs - active.FirstWrittenMs > Math.Min(config.SegmentMsMax, AgeLimit.GuaranteedMs(config.RetentionMs))
        && limit.IsOld(active.RetentionTimestampMs()) && limit.IsNew(active.ReadAcceptedMs());

    // The file that stands for a lost segment is new, and would hold back all later ones. No segment is younger than the next.
    private static long TimestampMs(ReadOnlySpan<Segment> segments)
    {
        long timestampMs = segments[0].RetentionTimestampMs();
        foreach (Segment segment in segments)
        {
            if (segment.SizeBytes > 0) return Math.Min(timestampMs, segment.RetentionTimestampMs());
        }

        return timestampMs;
    }

    // Returns the old segments, which are marked as deleted.
    private Segment[] ReplaceSegments(long offset, long wallClockMs, KeptTruncation? kept, Action? beforeCreation = null)
    {
        Segment[] old = NewestFirst(log.Segments.All.ToArray());
        log.Environment.CompleteOrFence("truncate", () =>
        {
            log.RecoveryState.DeleteIfAbove(0);
            kept?.Take(old);
            DelayedDeletions.MarkNow(old);
        });
        try
        {
            beforeCreation?.Invoke();
            log.Segments.Replace([appender.NewSegment(offset, wallClockMs)]);
            return old;
        }
        catch (DiskFullException)
        {
            // The log goes on as it was, and the next start must find it.
            log.Environment.CompleteOrFence("truncate", () =>
            {
                kept?.GiveBack();
                foreach (Segment segment in log.Segments.All) segment.Rename(life: "");
            });
            throw;
        }
    }

    private static Segment[] NewestFirst(Segment[] segments) => [.. segments.OrderByDescending(segment => segment.BaseOffset)];

    // After a kill, the start finds this end beyond the log's and syncs the directory. Else a power loss could bring segments back.
    private void NoteEndBeforeRemoval()
    {
        try
        {
            log.Flusher.UnflushedEnds.Add(log.LogEndOffset);
        }
        catch (DiskFullException)
        {
            // A truncation makes room, so it goes ahead.
        }
    }

    // The files must not reappear after a power loss, or new appends would be followed by truncated data.
    private void Drop(Segment[] segments)
    {
        DelayedDeletions.Drop(segments, log.Producers);
        if (segments.Length > 0)
        {
            log.Environment.Store.SyncDirectory(log.Directory);
        }
    }

    private void EndAt(long offset, long wallClockMs)
    {
        log.CutEnd(offset);
        log.Epochs.Changed(log.Epochs.History.TruncateFromEnd(offset));
        log.Flusher.TruncatedTo(offset);
        long clockMs = log.Environment.ProducerClockMs(log.Config, wallClockMs);
        ProducerReplay.Rebuild(log.Producers, log.Segments, log.LogStartOffset, log.HighWatermark, offset, log.Config, clockMs);
        SettleAfterTruncation(offset);
    }

    private void SettleAfterTruncation(long offset)
    {
        log.FinishTruncation();
        if (log.Flusher.UnflushedEnds.Remove(end => end > offset || end <= log.Segments.First.BaseOffset))
        {
            log.Environment.Store.SyncDirectory(log.Directory);
        }
    }
}
