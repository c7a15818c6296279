using System.Diagnostics;
using System.Runtime.CompilerServices;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Flushing;

/// <summary>
/// Makes one log durable, a segment at a time. It chooses the segment under the log's locks, syncs without them, and then moves the
/// recovery point, unless the log was truncated or closed or the segment deleted meanwhile. The recovery point moves only after records,
/// indexes of full segments, producer snapshots, epochs and names are on the device.
/// </summary>
/// <param name="deleteObsoleteSegments">Called before each step, to delete the unsynced segments that nobody can read any more.</param>
internal sealed class LogFlusher(
    LogEnvironment environment, TopicPartition name, string directory, LoadedLog loaded, LogFilesLock files, Lock logLock,
    Action deleteObsoleteSegments)
{
    private const long None = -1;

    // Only flushes take it. The kernel reports a lost write to one sync only, so a second sync of the same file beside it proves nothing.
    private readonly Lock _flushing = new();
    private readonly SegmentList _segments = loaded.Segments;
    private readonly ProducerLog _producers = loaded.Producers;
    private readonly EpochLog _epochs = loaded.Epochs;
    private readonly ReplayMarks _replayMarks = loaded.ReplayMarks;
    private long _recoveryPoint = loaded.Verdict.RecoveryPoint;
    private Step? _step;

    // The segments up to this one have durable names.
    private long _syncedBaseOffset = None;

    // Data that the last run did not flush is due at once.
    private long _oldestUnflushedMs = loaded.Verdict.RecoveryPoint < loaded.Verdict.LogEndOffset ? 0 : None;

    // How far the log is to be flushed in the background. Each request is a new object, so that none is taken for an earlier one.
    private StrongBox<long>? _wanted;

    // What a failed flush in the background has left undone, until the next tick.
    private StrongBox<long>? _putOff;
    private bool _isPosted;
    private bool _isListedAsUnsynced;
    private long _uncountedBytes;
    private bool _isCheckpointAhead = loaded.Verdict.Checkpoint.RecoveryPoint > loaded.Verdict.RecoveredFrom;
    private bool _isCheckpointBeyondEnd = loaded.Verdict.Checkpoint.RecoveryPoint > loaded.Verdict.LogEndOffset;

    public UnflushedEnds UnflushedEnds { get; } = loaded.UnflushedEnds;

    public long RecoveryPoint => Volatile.Read(ref _recoveryPoint);

    /// <summary>Whether the partition has no other replica, so that the log is listed in <see cref="LogEnvironment.Unsynced"/>.</summary>
    public bool IsSoleReplica
    {
        get => Volatile.Read(ref field);
        set
        {
            Interlocked.Exchange(ref field, value);
            if (RecoveryPoint < _segments.Active.End.NextOffset) ListAsUnsynced();
        }
    }

    /// <summary>Whether a background flush is waiting or running.</summary>
    public bool IsBehind => Volatile.Read(ref _wanted) is not null;

    /// <summary>
    /// The recovery point for the checkpoint: it stays inside the first segment whose index files are not complete, because a start that
    /// trusted that segment would not see what was aborted there.
    /// </summary>
    public long TrustedEnd
    {
        get
        {
            foreach (Segment segment in _segments.All)
            {
                if (!segment.HasCompleteIndexFiles)
                {
                    long flushedEnd = Math.Min(RecoveryPoint, segment.End.NextOffset);
                    return flushedEnd > segment.BaseOffset ? flushedEnd - 1 : flushedEnd;
                }
            }

            return RecoveryPoint;
        }
    }

    /// <summary>For how many segments a clean close has something to write.</summary>
    public int DirtySegments =>
        Math.Max(_epochs.IsBehind ? 1 : 0, _segments.All.ToArray().Count(segment => IsDue(segment, long.MaxValue, isClosing: true)));

    /// <summary>Whether a roll would have to sync the checkpoint first. See <see cref="BeforeRoll"/>.</summary>
    public bool IsCheckpointAhead => _isCheckpointAhead && IsCheckpointTooHigh;

    private bool IsCheckpointTooHigh => environment.RecoveryPoints.HighestOf(name) > TrustedEnd;

    /// <summary>Starts the clock of flush.ms. Called under the log's lock.</summary>
    public void Appended(int bytes, long wallClockMs)
    {
        if (_oldestUnflushedMs == None) _oldestUnflushedMs = wallClockMs;
        if (IsSoleReplica) environment.Unsynced?.CountAppend(bytes, ref _uncountedBytes);
        ListAsUnsynced();
    }

    /// <summary>The log was taken from the unsynced ones. An append is either complete when this returns, or lists the log again.</summary>
    public void LeaveUnsynced()
    {
        lock (logLock) Volatile.Write(ref _isListedAsUnsynced, false);
    }

    /// <summary>
    /// Called under both locks. A power cut during a truncation may leave holes in what is being cut, and a start keeps holes below the
    /// checkpoint as damage.
    /// </summary>
    public void BeforeTruncation(long offset)
    {
        TruncatedTo(offset);
        try
        {
            BeforeAppend();
        }
        catch (DiskFullException)
        {
            // A truncation makes room, so it goes ahead; the next append writes the checkpoint.
        }
    }

    /// <summary>Called under both locks.</summary>
    public void TruncatedTo(long endOffset)
    {
        // Segments that begin there again are new files, with names that have to be synced.
        _syncedBaseOffset = Math.Min(_syncedBaseOffset, endOffset - 1);
        if (endOffset >= _recoveryPoint) return;
        Volatile.Write(ref _recoveryPoint, endOffset);
        _isCheckpointAhead = _isCheckpointBeyondEnd = true;
    }

    /// <summary>
    /// Called under the log's lock. The checkpoint on disk may still name a recovery point above a truncation; it must not vouch for what
    /// is appended now, or a start would keep the holes that a power cut leaves there.
    /// </summary>
    /// <exception cref="DiskFullException">The checkpoint could not be written.</exception>
    public void BeforeAppend()
    {
        if (_isCheckpointBeyondEnd && IsCheckpointTooHigh) environment.OnRecoveryPointLowered();
        _isCheckpointBeyondEnd = false;
    }

    /// <summary>
    /// Called under the log's lock. The checkpoint on disk must not vouch for the segment that is full now, if that was truncated or
    /// recovered and its index files are not complete yet.
    /// </summary>
    /// <exception cref="DiskFullException">The checkpoint could not be written.</exception>
    public void BeforeRoll()
    {
        if (IsCheckpointAhead) environment.OnRecoveryPointLowered();
        _isCheckpointAhead = false;
        if (_segments.Active.End.NextOffset > RecoveryPoint) UnflushedEnds.Add(_segments.Active.End.NextOffset);
    }

    /// <summary>Waits until everything below an offset is durable. The caller holds no lock of the log.</summary>
    /// <exception cref="StorageException">The directory is fenced now.</exception>
    /// <exception cref="DiskFullException">Side files could not be written; nothing was lost.</exception>
    public void Flush(long offset) => Finish(offset, isClosing: false, durable: true);

    /// <summary>
    /// Makes only the records and their files' names durable, which needs no room on the disk. The recovery point stays, because the side
    /// files are behind. The caller holds no lock of the log.
    /// </summary>
    /// <exception cref="StorageException">The directory is fenced now.</exception>
    public void SyncRecords() => RunAlone(() =>
    {
        for (bool isDone = false; !isDone;) isDone = files.IsClosed || TryRun(SyncSegments);
    });

    /// <summary>
    /// Writes everything, and the indexes that a start without recovery needs. When not <paramref name="durable"/>, the caller flushes the
    /// whole file system afterwards.
    /// </summary>
    public void Close(bool durable) => Finish(long.MaxValue, isClosing: true, durable);

    /// <summary>Has everything below an offset flushed in the background. Called under the log's lock.</summary>
    public void FlushSoon(long offset)
    {
        Volatile.Write(ref _wanted, new(offset));
        PostIfWanted();
    }

    /// <summary>Repeats a flush that has failed, and obeys flush.ms. Called under the log's lock.</summary>
    public void FlushSoonIfDue(long flushMs, long wallClockMs)
    {
        if (Interlocked.Exchange(ref _putOff, null) is { } putOff && !IsBehind) FlushSoon(putOff.Value);
        if (_oldestUnflushedMs == None || flushMs == long.MaxValue || Math.Abs(wallClockMs - _oldestUnflushedMs) < flushMs) return;

        // What cannot be flushed is given as much time again.
        _oldestUnflushedMs = wallClockMs;
        FlushSoon(_segments.Active.End.NextOffset);
    }

    /// <summary>As <see cref="FlushSoonIfDue"/>, for a caller that holds no lock of the log.</summary>
    public void FlushSoonIfOlder(long ageMs, long wallClockMs)
    {
        lock (logLock) FlushSoonIfDue(ageMs, wallClockMs);
    }

    public void ListAsUnsynced()
    {
        if (!IsSoleReplica || Volatile.Read(ref _isListedAsUnsynced)) return;
        if (!Interlocked.Exchange(ref _isListedAsUnsynced, true)) environment.Unsynced?.Add(name);
    }

    private void Finish(long offset, bool isClosing, bool durable) => RunAlone(() =>
    {
        for (bool isDone = false; !isDone;) isDone = RunStep(offset, isClosing, durable);
    });

    private void RunAlone(Action flush)
    {
        try
        {
            lock (_flushing) flush();
        }
        finally
        {
            PostIfWanted();
        }
    }

    private void PostIfWanted()
    {
        if (IsBehind && !Interlocked.Exchange(ref _isPosted, true)) environment.Lane.Post(RunInBackground);
    }

    // One step, so that the logs take turns. It keeps no thread waiting for another flush of this log, which posts it again.
    private void RunInBackground()
    {
        Interlocked.Exchange(ref _isPosted, false);
        if (environment.IsClosing || Volatile.Read(ref _wanted) is not { } wanted || !_flushing.TryEnter()) return;
        bool hasMore = false;
        Exception? trouble =
            environment.Attempt("flush", directory, () => hasMore = !RunStep(wanted.Value, isClosing: false, durable: true));
        if (!hasMore) Interlocked.CompareExchange(ref _wanted, null, wanted);
        if (trouble is not null) Volatile.Write(ref _putOff, wanted);
        _flushing.Exit();
        PostIfWanted();
    }

    // True if nothing below the offset is left to do.
    private bool RunStep(long offset, bool isClosing, bool durable)
    {
        if (files.IsClosed) return true;

        Step? step = null;
        bool isPublished = false;
        try
        {
            isPublished = TryRun(
                writes =>
                {
                    deleteObsoleteSegments();
                    lock (logLock) _step = step = Choose(offset, isClosing);
                    Persist(step, durable ? writes : SyncedWrites.Unsynced(environment.Store), durable);
                },
                isStillWanted: () => _step is not null && (_step.Segment is not { } segment || _segments.Contains(segment)));
            return isPublished && step!.IsLast;
        }
        finally
        {
            _step = null;
            if (!isPublished && step is { OldestUnflushedMs: not None })
            {
                lock (logLock) _oldestUnflushedMs = step.OldestUnflushedMs;
            }
        }
    }

    // The kernel reports a failed write only once, so a later successful flush proves nothing.
    private bool TryRun(Action<SyncedWrites> work, Func<bool>? isStillWanted = null)
    {
        if (environment.Failure is { } failure) throw failure;
        try
        {
            return files.TryRun(work, isStillWanted);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause) && cause is not DiskFullException)
        {
            throw environment.Fence("flush", cause);
        }
    }

    // A full segment whose index files are behind is due even when its records are below the recovery point.
    private bool IsDue(Segment segment, long offset, bool isClosing) => segment.BaseOffset < offset
        && (segment.End.NextOffset > _recoveryPoint || (!segment.IndexesWritten && (isClosing || segment != _segments.Active)));

    private Step Choose(long offset, bool isClosing)
    {
        ReadOnlySpan<Segment> all = _segments.All;
        int first = -1;
        bool isLast = true;
        for (int at = 0; at < all.Length && isLast; at++)
        {
            if (!IsDue(all[at], offset, isClosing)) continue;
            if (first < 0) first = at;
            else isLast = false;
        }

        // The log may have been truncated since the flush was requested.
        long logEnd = all[^1].End.NextOffset;
        long nextBaseOffset = first >= 0 && first + 1 < all.Length ? all[first + 1].BaseOffset : None;
        long end = isLast ? Math.Min(offset, logEnd) : nextBaseOffset;
        Step step = new(first < 0 ? null : all[first], IsFull: first >= 0 && (isClosing || nextBaseOffset != None), end, isLast)
        {
            // The snapshot of a roll during this step waits for the step that writes the indexes.
            SnapshotEnd = Math.Min(Math.Max(end, nextBaseOffset), isClosing ? logEnd : all[^1].BaseOffset),
            OldestUnflushedMs = _oldestUnflushedMs,
        };
        if (end == logEnd) _oldestUnflushedMs = None;
        return step;
    }

    private void Persist(Step step, SyncedWrites writes, bool durable)
    {
        long beganTicks = Stopwatch.GetTimestamp();
        Segment? segment = step.Segment;
        if (segment is { SizeBytes: > 0 }) writes.Sync(segment.File.Flush);
        _replayMarks.AddDue(_segments.All, durable ? writes : SyncedWrites.Direct(environment.Store));

        // A start takes a producer snapshot as the sign that the indexes before it are complete.
        if (step.IsFull) segment!.WriteIndexes(writes);
        (long Offset, byte[] Content)[] snapshots = [];
        if (_producers.HasPending)
        {
            lock (logLock) snapshots = _producers.PendingUpTo(step.SnapshotEnd);
            _producers.Write(snapshots, writes);
        }

        _epochs.WriteIfChanged(writes);

        // The first step on a segment also makes it durable that unsynced segments before it were deleted.
        bool hasNewNames = segment is null ? step.End > _recoveryPoint : step.IsFull || segment.BaseOffset > _syncedBaseOffset;
        hasNewNames |= snapshots.Length > 0;
        hasNewNames |= durable && UnflushedEnds.Remove(end => end <= step.End);
        if (durable && hasNewNames) SyncNames(writes);

        _syncedBaseOffset = Math.Max(_syncedBaseOffset, segment?.BaseOffset ?? None);
        if (step.IsFull) segment!.NoteIndexesWritten();
        if (snapshots.Length > 0)
        {
            lock (logLock) _producers.NoteWritten(snapshots);
        }

        Volatile.Write(ref _recoveryPoint, Math.Max(_recoveryPoint, step.End));
        if (durable && step.IsLast && step.End >= _segments.Active.BaseOffset) _replayMarks.RemoveObsolete(_segments.All);
        if (durable && segment is not null) environment.OnFlushed(Stopwatch.GetElapsedTime(beganTicks));
    }

    private void SyncSegments(SyncedWrites writes)
    {
        foreach (Segment segment in _segments.All.ToArray())
        {
            // Retention may have deleted it during the sync of an earlier one.
            if (!_segments.Contains(segment)) continue;
            if (segment.End.NextOffset > _recoveryPoint && segment.SizeBytes > 0) writes.Sync(segment.File.Flush);
        }

        SyncNames(writes);
    }

    private void SyncNames(SyncedWrites writes)
    {
        if (_syncedBaseOffset < 0)
        {
            string metadata = Path.Combine(directory, PartitionMetadata.FileName);
            if (environment.Store.FileExists(metadata)) writes.SyncFile(metadata);
            writes.SyncDirectory(environment.Store.Root);
        }

        writes.SyncDirectory(directory);
    }

    /// <param name="Segment">The oldest segment that is due; null if only side files may be.</param>
    /// <param name="IsFull">Whether its index files are to be completed.</param>
    /// <param name="End">The recovery point after the step.</param>
    /// <param name="IsLast">Whether no further segment is due.</param>
    private sealed record Step(Segment? Segment, bool IsFull, long End, bool IsLast)
    {
        public required long SnapshotEnd { get; init; }

        public required long OldestUnflushedMs { get; init; }
    }
}
