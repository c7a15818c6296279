using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Damage;

/// <summary>The known damage of one log, its permanently lost offsets, and the entry point for repairs. Thread-safe.</summary>
public sealed class LogDamage
{
    private readonly LogState _log;
    private readonly LogReader _reader;
    private readonly LogAppender _appender;
    private readonly LogCompactor _compactor;
    private readonly Lock _lock = new();
    private RepeatedReads? _repeatedReads;
    private volatile LostRange[] _lost;
    private volatile bool _wasFound;
    private long _unreadableOffset = -1;

    internal LogDamage(LogState log, LogReader reader, LogAppender appender, LogCompactor compactor, LostRange[] lost)
    {
        _log = log;
        _reader = reader;
        _appender = appender;
        _compactor = compactor;
        _lost = lost;
        log.Segments.CheckEpochsBy(new KnownEpochs(log));
        if (IsKnown) Report();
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
    public bool AreTransactionsInDoubt
    {
        get
        {
            if (!_wasFound) return false;

            bool hasSkipped = false;
            foreach (Segment segment in _log.Segments.All) hasSkipped |= segment.StateMadeOverDamage != DerivedState.None;
            if (!hasSkipped) return false;
            lock (_log.MemoryLock) return _log.Producers.States.Producers.Any(static producer => producer.CoordinatorEpoch >= 0);
        }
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

    /// <summary>The end of the known damage that covers an offset; the offset itself when none does.</summary>
    public long Skip(long offset)
    {
        foreach (DamagedRange range in Ranges) offset = offset >= range.FirstOffset ? Math.Max(offset, range.NextOffset) : offset;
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
    public void NoteMissingStart(long offset) => _log.Flusher.Quietly("note missing segments", () =>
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
    public SegmentRepair? BeginRepair(long fromOffset, long nowMs)
    {
        int truncations = _log.Truncations;
        Segment? segment = Array.Find(
            _log.Segments.All.ToArray(), candidate => candidate.BaseOffset >= fromOffset && !candidate.Damage.IsEmpty);
        return segment is null ? null : new SegmentRepair(
            new SegmentPatch(_log, segment, nowMs), new SegmentRewrite(_log, _appender, _compactor, truncations, nowMs), NoteLost);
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

    private void NoteLost(LostRange range)
    {
        lock (_lock) _lost = [.. _lost.Union([range])];
    }
}
