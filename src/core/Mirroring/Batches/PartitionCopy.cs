using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>
/// One partition that is being copied. It belongs in turn to the thread of the <see cref="ICopier"/>, which opens it, and to one lane.
/// The command's thread reads its progress.
/// </summary>
/// <param name="topic">The topic at the source.</param>
/// <param name="rules">How to copy it.</param>
public sealed class PartitionCopy(PointTopic topic, int index, CopyRules rules)
{
    public const int RetryMs = 100;

    /// <summary>For a copy whose source never changes, or that is discarded if it meets a gap.</summary>
    public const long NeedsNoKeyChecks = long.MaxValue;
    private const int RetryMsMax = 2_000;

    // A failed partition is still retried, so that nothing is lost if its cause is fixed while the source has the records.
    private const int RetryAfterFailureMs = 60_000;

    private volatile string? _problem;
    private volatile bool _isFailed;
    private volatile bool _isOpen;
    private long _end = -1;
    private long _fetchedEnd;
    private string? _warning;

    // A lane asks for a check of the keys. The command makes it once no append is in flight, and leaves its result in the next two fields.
    private bool _asksForKeyCheck;
    private volatile bool _awaitsKeyCheck;
    private KnownDeletes _deletes = KnownDeletes.None;
    private volatile string? _erasure;

    // The end of the copy after its last unchecked gap, and when the last comparison that found no erased key began.
    private long _uncheckedEnd;
    private long _checkedEnd;

    // A comparison beside the running lane has found an erased key. The lane learns of it only when it opens the partition again.
    private volatile bool _hasPassedErasure;

    public PointTopic Topic { get; set; } = topic;

    public int Index => index;

    public TopicPartition Key { get; } = new(topic.Name, index);

    public CopyRules Rules => rules;

    /// <summary>The name and id of the topic in a destination cluster.</summary>
    public (string Name, Uuid Id) Target { get; init; }

    /// <summary>When the copy last had all of the source, or began; or <see cref="NeedsNoKeyChecks"/>.</summary>
    public long CompleteAtMs { get; set; }

    /// <summary>
    /// Until this time gaps are passed at once, and the keys are compared when the copy has caught up. A first copy does so: if it stopped
    /// at each gap, it would never catch up with a busy table. Other commands rely on the end of this lease, and the monotonic clock would
    /// not count the time for which this machine sleeps.
    /// </summary>
    public long DefersKeyCheckUntilWallClockMs { get; set; }

    /// <summary>Set by the command when the copy has first had all of a point.</summary>
    public bool HasCaughtUp { get; set; }

    /// <summary>Whether another command may have passed gaps without comparing keys, so that its appends need a comparison.</summary>
    public bool ChecksOtherAppends { get; set; }

    /// <summary>Whether the copy has passed a gap that may have hidden a tombstone, and no comparison has covered it.</summary>
    public bool HasUncheckedGaps => Volatile.Read(ref _uncheckedEnd) > _checkedEnd;

    /// <summary>The rest of a comparison of keys that has begun. Only the command's thread uses it.</summary>
    internal KeyCheck? KeyCheck { get; set; }

    /// <summary>The copy may lack records below this offset, because the source had deleted them.</summary>
    public long SkippedTo { get; private set; }

    /// <summary>The copy may lack keys until it reaches this offset, because compaction has kept only their later values.</summary>
    public long NeededEnd { get; private set; }

    /// <summary>The destination's end when the partition was last opened.</summary>
    public long OpenedEnd { get; private set; }

    public bool AwaitsKeyCheck => _awaitsKeyCheck;

    /// <summary>How far the destination's log start offset may follow the source's.</summary>
    public long StartMax { get; set; } = CopyRules.NoLimit;

    /// <summary>How far a mirror may copy for now. Positions wait until the other topics have their records.</summary>
    public long EndMax { get; set; } = CopyRules.NoLimit;

    /// <summary>Whether a fetch would only return the records beyond <see cref="EndMax"/> again.</summary>
    public bool IsHeld => Cursor.IsProven && Cursor.FetchOffset >= EndMax && Cursor.FetchOffset < _fetchedEnd;

    /// <summary>Where it is written while it is open, in a destination cluster.</summary>
    public (int Broker, int Epoch)? TargetLeader { get; set; }

    /// <summary>Where it is read while it is open.</summary>
    public SourceLog Source { get; private set; } = null!;

    public CopyCursor Cursor { get; private set; } = null!;

    public bool IsOpen => _isOpen;

    public bool IsDone { get; private set; }

    /// <summary>Whether the source has lacked an offset, as after compaction.</summary>
    public bool HasMetGap { get; private set; }

    /// <summary>Set by the command when the partition is no longer wanted.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>The destination durably has the source's records below this offset; -1 until that has been proven.</summary>
    public long End => Volatile.Read(ref _end);

    /// <summary>What last kept it from going on; null since it has gone on.</summary>
    public string? Problem => _problem;

    /// <summary>Whether the problem will not pass by itself.</summary>
    public bool IsFailed => _isFailed || _hasPassedErasure;

    /// <summary>Why the source no longer continues the copy; null if it does.</summary>
    public string? NeedsNewCopy { get => field ?? (_hasPassedErasure ? _erasure : null); private set; }

    /// <summary>How often it has been closed since it last went on.</summary>
    public int Interruptions { get; private set; }

    /// <summary>What the user should know and has not been told; null if there is nothing.</summary>
    public string? TakeWarning() => Interlocked.Exchange(ref _warning, null);

    /// <summary>Begins at the end of what the destination has. Returns false if the partition stays closed.</summary>
    public bool TryOpen(CopiedLog copied, SourceLog source, Func<byte[]> readLastBatch)
    {
        if (_awaitsKeyCheck) return false;
        try
        {
            if (_erasure is not null) throw new CopyException(_erasure) { NeedsNewCopy = true };
            Cursor = new(copied, source.Range, rules, readLastBatch);
        }
        catch (CopyException failure)
        {
            Fail(failure);
            return false;
        }

        // Another command may have passed a gap since this one last confirmed its end. A new leader may have a lower start.
        SkippedTo = source.Range.Start > End ? source.Range.Start : Math.Min(SkippedTo, source.Range.Start);
        if (TopicProperties.IsCompacted(Topic.Properties) && copied.Range.End > End)
        {
            NeededEnd = source.Range.End;
            if (ChecksOtherAppends) Volatile.Write(ref _uncheckedEnd, copied.Range.End);
        }

        if (rules.SkipsDeleted && source.Range.Start > copied.Range.End && copied.Range.End > 0)
        {
            _warning = $"{Key}: the source deleted the offsets {copied.Range.End} to {source.Range.Start - 1} before they were copied.";
        }

        OpenedEnd = copied.Range.End;
        Source = source;
        _isOpen = true;
        return true;
    }

    /// <summary>The next append; null if there is none, or if the partition has failed.</summary>
    public Piece? Take(Fetched fetched, long wallClockMs)
    {
        // An empty copy cannot have missed a tombstone, so its time begins with its first record.
        if (Cursor.IsEmpty) CompleteAtMs = Math.Max(CompleteAtMs, wallClockMs);

        // A later comparison could not tell that a transaction marker has expired, so an overdue copy stops at gaps too.
        bool defers = wallClockMs < DefersKeyCheckUntilWallClockMs && !HasCaughtUp;
        bool needsChecks = CompleteAtMs != NeedsNoKeyChecks && !Cursor.IsEmpty;
        bool checksGaps = needsChecks && TopicProperties.IsCompacted(Topic.Properties) && (!defers || IsOverdue(wallClockMs));
        try
        {
            long gaps = Cursor.Gaps;
            Piece? piece = Cursor.Take(fetched, checksGaps ? _deletes : null, StartMax, EndMax);
            _fetchedEnd = Math.Max(_fetchedEnd, fetched.Range.End);
            if (Cursor.Gaps > gaps) NeededEnd = fetched.Range.End;

            // The properties prove nothing: they may change unseen, and before Kafka 3.1 delete.retention.ms counts from the write.
            if (Cursor.Gaps > gaps && needsChecks && defers && !checksGaps) Volatile.Write(ref _uncheckedEnd, Cursor.End);
            HasMetGap |= Cursor.Gaps > 0;
            if (Cursor.HasFilledInTimestamp) _warning ??= $"{Key.Topic}: batches without a largest timestamp get that of their records.";
            return piece;
        }
        catch (CopyException failure)
        {
            Fail(failure);
            return null;
        }
    }

    /// <summary>Whether the copy has been behind for longer than delete.retention.ms.</summary>
    public bool IsOverdue(long wallClockMs) => TopicProperties.MayHaveMissedDeletes(Topic.Properties, CompleteAtMs, wallClockMs);

    /// <param name="deletes">Which gaps may be passed; null if the partition was not waiting at a gap.</param>
    /// <param name="erasure">Why only a new copy can follow; null if this one can go on.</param>
    /// <param name="end">The end of the copy when the comparison began.</param>
    public void EndKeyCheck(KnownDeletes? deletes, string? erasure, long end)
    {
        _erasure = erasure;
        _hasPassedErasure = erasure is not null && deletes is null;
        if (erasure is null) _checkedEnd = end;
        if (deletes is null) return;
        _deletes = deletes;
        _awaitsKeyCheck = false;
    }

    /// <summary>Publishes the progress. It is called while no append is in flight, with the piece that comes next.</summary>
    public void Settle(Piece? next)
    {
        if (!Cursor.IsProven) return;
        if (next is null)
        {
            Confirm(Cursor.End);
            IsDone = Cursor.IsAtLimit;
        }
        else if (next.ExpectedEnd > End)
        {
            // Another command may be copying too and win every append.
            Confirm(next.ExpectedEnd);
        }
    }

    public void Confirm(long end)
    {
        Volatile.Write(ref _end, end);
        _problem = null;
        _isFailed = false;
        Interruptions = 0;
    }

    /// <summary>It will be opened again, from what the destination then has.</summary>
    public void Interrupt(string problem)
    {
        _problem = problem;
        Interruptions++;
        _isOpen = false;
    }

    /// <summary>One that needs a new copy counts as failed only when the destination has refused to begin that.</summary>
    public void Fail(CopyException failure)
    {
        Interrupt(failure.Message);
        if (failure.NeedsNewCopy) NeedsNewCopy = failure.Message;
        else if (failure.NeedsKeyCheck) _asksForKeyCheck = true;
        else _isFailed = true;
    }

    /// <summary>Called when it is closed and has no append in flight. Returns the pause before it is opened; null for never.</summary>
    /// <param name="tryRestart">Begins a new copy for a reason, if that destroys nothing.</param>
    /// <param name="wallClockMs">The Unix time.</param>
    public long? Release(Func<PartitionCopy, string, bool> tryRestart, long wallClockMs)
    {
        if (_asksForKeyCheck) _awaitsKeyCheck = true;
        _asksForKeyCheck = false;
        if (NeedsNewCopy is { } reason)
        {
            _isFailed = !tryRestart(this, reason);
            if (_isFailed) return null;
            NeedsNewCopy = _erasure = null;
            CompleteAtMs = wallClockMs;
            (_end, _uncheckedEnd, _checkedEnd, _hasPassedErasure) = (-1, 0, 0, false);
        }

        return IsFailed ? RetryAfterFailureMs : Math.Min(RetryMsMax, (Interruptions + 1L) * RetryMs);
    }

    /// <summary>Interrupts or fails it, as the error of a broker deserves.</summary>
    public void Refuse(ICluster cluster, ErrorCode error, string? message, string right)
    {
        string problem = cluster.Explain(error, message, right);
        if ((error.IsRetriable() && error != ErrorCode.CorruptMessage) || error == ErrorCode.OffsetOutOfRange) Interrupt(problem);
        else Fail(new(problem));
    }
}
