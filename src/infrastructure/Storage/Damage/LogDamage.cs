using KafkaCompatBroker.Storage.Appending;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Damage;

/// <summary>The known damage of one log, its permanently lost offsets, and the entry point for repairs. Thread-safe.</summary>
public sealed class LogDamage
{
    private readonly LogState _log;
    private readonly LogReader _reader;
    private readonly LogAppender _appender;
    private readonly SegmentSwap _swap;
    private readonly Lock _lock = new();
    private RepeatedReads? _repeatedReads;
    private volatile LostRange[] _lost;
    private volatile bool _wasFound;
    private long _unreadableOffset = -1;

    internal LogDamage(LogState log, LogReader reader, LogAppender appender, SegmentSwap swap, LostRange[] lost)
    {
        _log = log;
        _reader = reader;
        _appender = appender;
        _swap = swap;
        _lost = lost;
        log.Replayed += ReportIfKnown;
        ReportIfKnown();
    }

    /// <summary>Whether offsets may rightly have no batch: the log is or was compacted, or it is a copy of one with gaps.</summary>
    public bool MayHaveGaps => _log.Config.IsCompacted || _log.Gaps.IsSet;

    public bool IsKnown
    {
        get
        {
            foreach (Segment segment in _log.Segments.All)
            {
                if (!segment.Damage.IsEmpty) return true;
            }

            return false;
        }
    }

    /// <summary>
    /// Whether the aborted transactions may be wrong until the repair: recovery had to skip batches, and a marker among them would have
    /// joined its transaction to the next one of that producer.
    /// </summary>
    public bool AreTransactionsInDoubt => AreTransactionsInDoubtAt(0);

    /// <summary>The same for the records from an offset on. Those after the damage depend only on later markers.</summary>
    public bool AreTransactionsInDoubtAt(long offset)
    {
        if (!_wasFound) return false;

        bool hasSkipped = false;
        foreach (Segment segment in _log.Segments.All)
        {
            hasSkipped |= segment.StateMadeOverDamage != DerivedState.None
                && offset < (segment.Damage.Ranges is [.., var last] ? last.NextOffset : segment.End.NextOffset);
        }

        if (!hasSkipped) return false;
        lock (_log.MemoryLock) return _log.Producers.States.Producers.Any(static producer => producer.CoordinatorEpoch >= 0);
    }

    /// <summary>The damage that waits for a repair, in order of offsets.</summary>
    public List<DamagedRange> Ranges => [.. _log.Segments.All.ToArray().SelectMany(static segment => segment.Damage.Ranges)];

    /// <summary>The lost ranges that have not been acknowledged by deleting their files. Checks whether those files exist.</summary>
    public IReadOnlyList<LostRange> Lost
    {
        get
        {
            LostRange[] gone = Array.FindAll(
                _lost, lost => !_log.Environment.Store.FileExists(Path.Combine(_log.Directory, lost.FileName)));
            if (gone.Length == 0) return _lost;
            lock (_lock) return _lost = [.. _lost.Except(gone)];
        }
    }

    /// <summary>The end of the known damage at an offset, or behind the gap there; the offset itself when there is none.</summary>
    public long Skip(long offset)
    {
        List<DamagedRange> ranges = Ranges.FindAll(range => range.NextOffset > offset);
        if (ranges is [{ Position: 0 } first, ..] && first.FirstOffset > offset && HasNoBatch(offset, first.FirstOffset))
        {
            offset = first.FirstOffset;
        }

        foreach (DamagedRange range in ranges) offset = offset >= range.FirstOffset ? Math.Max(offset, range.NextOffset) : offset;
        return offset;
    }

    /// <summary>
    /// Notes that a fetch returned records. When the same reader keeps requesting that offset, the next read verifies them.
    /// </summary>
    public void NoteServed(int replicaId, long offset, long nowMs)
    {
        if ((_repeatedReads ??= new()).IsRepeated(replicaId, offset, nowMs)) _reader.Doubt(offset);
    }

    /// <summary>Looks for offsets without bytes between the segments, and reports them as damage. Waits for the disk.</summary>
    /// <exception cref="IOException">A segment cannot be read.</exception>
    public void FindMissing(CancellationToken token)
    {
        var missing = new MissingBatches(_log);
        foreach (Segment segment in _log.Segments.All.ToArray().TakeWhile(_ => !token.IsCancellationRequested))
        {
            missing.Check(segment);
            if (!segment.Damage.IsEmpty) Report();
        }
    }

    /// <summary>Reports the offsets from the given one up to the first segment as damage. Waits for the disk.</summary>
    public void NoteMissingStart(long offset) => _log.AttemptOnFiles("record missing segments", _ =>
    {
        lock (_log.Lock)
        {
            if (new MissingBatches(_log).TryInsertFirst(offset)) Report();
        }
    });

    /// <summary>Searches the segment in which a read failed, if any did, and logs damage that is new. May read a whole segment.</summary>
    /// <exception cref="IOException">The segment cannot be read at all.</exception>
    public void Investigate()
    {
        ReadOnlySpan<Segment> all = _log.Segments.All;
        if (Interlocked.Exchange(ref _unreadableOffset, -1) is >= 0 and var offset)
        {
            all[Math.Max(0, SegmentList.Floor(all, offset))].FindDamage();
        }

        // Whether missing oldest segments are a loss is known only when the other replicas have responded.
        foreach (Segment segment in all[(all[0].SizeBytes == 0 ? 1 : 0)..])
        {
            segment.Damage.LogOnce(_log.Environment.Logger, segment.PathOf(SegmentName.LogSuffix));
        }
    }

    /// <summary>Begins the repair of the oldest segment that has damage at or after an offset; null when there is none.</summary>
    public SegmentRepair? BeginRepair(long fromOffset, long wallClockMs)
    {
        int truncations = _log.Truncations;
        Segment? segment = Array.Find(
            _log.Segments.All.ToArray(), candidate => candidate.BaseOffset >= fromOffset && !candidate.Damage.IsEmpty);
        return segment is null ? null : Begin(new SegmentPatch(_log, segment, wallClockMs), truncations, wallClockMs);
    }

    /// <summary>
    /// The segments that end at or below the last stable offset, to copy a compacted log anew. The damaged ones come last, so that a copy
    /// which is interrupted begins again. An active segment that needs the copy is closed first.
    /// </summary>
    /// <exception cref="IOException">There is no room for a new segment.</exception>
    public List<LocalSegment> ListStableSegments(long wallClockMs)
    {
        lock (_log.Lock)
        {
            ObjectDisposedException.ThrowIf(_log.IsClosed, _log);
            Segment active = _log.Segments.Active;
            if (!active.Damage.IsEmpty) _appender.Roll(_log.LogEndOffset, wallClockMs);
            Segment[] all = _log.Segments.All.ToArray();
            return [.. all.Zip(all.Skip(1))
                .Where(pair => pair.Second.BaseOffset > _log.LogStartOffset && pair.Second.BaseOffset <= _log.LastStableOffset)
                .OrderBy(static pair => !pair.First.Damage.IsEmpty)
                .Select(static pair => new LocalSegment(pair.First.BaseOffset, pair.Second.BaseOffset, pair.First.SizeBytes, false))];
        }
    }

    /// <summary>Begins to replace all batches of one of <see cref="ListStableSegments"/>; null when it is gone.</summary>
    public SegmentRepair? BeginCopy(LocalSegment listed, long wallClockMs)
    {
        int truncations = _log.Truncations;
        ReadOnlySpan<Segment> all = _log.Segments.All;
        int at = SegmentList.Floor(all, listed.BaseOffset);
        if (at < 0 || at + 1 == all.Length || (all[at].BaseOffset, all[at + 1].BaseOffset) != (listed.BaseOffset, listed.NextOffset))
        {
            return null;
        }

        DamagedRange whole = new(0, all[at].SizeBytes, listed.BaseOffset, listed.NextOffset);
        return Begin(new SegmentPatch(_log, all[at], wallClockMs, whole), truncations, wallClockMs);
    }

    /// <summary>A read has met damage.</summary>
    internal void Report()
    {
        _wasFound = true;
        _log.Environment.Damaged.Add(_log.TopicPartition);
    }

    /// <summary>The device could not read at an offset.</summary>
    internal void ReportUnreadable(long offset)
    {
        Volatile.Write(ref _unreadableOffset, offset);
        Report();
    }

    private bool HasNoBatch(long offset, long endOffset)
    {
        LogSlice slice = _reader.Read(offset, 1, endOffset, atLeastOneBatch: true, isToSend: false);
        using (slice.Lease) return slice is { Status: ReadStatus.Ok, Length: 0 };
    }

    private void ReportIfKnown()
    {
        if (IsKnown) Report();
    }

    private SegmentRepair Begin(SegmentPatch patch, int truncations, long wallClockMs) =>
        new(patch, new SegmentRewrite(_log, _appender, _swap, truncations, wallClockMs), NoteLost);

    private void NoteLost(LostRange range)
    {
        lock (_lock) _lost = [.. _lost.Union([range])];
    }
}
