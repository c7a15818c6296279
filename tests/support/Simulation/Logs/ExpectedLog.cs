namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>
/// The plain model: everything that was appended and not truncated, what of it must be there and what may be gone.
/// </summary>
internal sealed class ExpectedLog
{
    private readonly List<ExpectedRecord> _records = [];
    private readonly Dictionary<long, ExpectedTransaction> _open = [];

    // Records that were being truncated or appended when the process was killed: the next process may or may not find them.
    private readonly List<ExpectedRecord> _undecided = [];

    public IReadOnlyList<ExpectedRecord> Records => _records;

    public long Start
    {
        get;
        set
        {
            field = value;
            HighestStart = Math.Max(HighestStart, value);
        }
    }

    /// <summary>The highest log start offset so far. A crash may bring deleted records back, but not their leader epochs.</summary>
    public long HighestStart { get; private set; }

    public long End { get; private set; }

    public long HighWatermark
    {
        get;
        set
        {
            field = value;
            Replicated = Math.Max(Replicated, value);
        }
    }

    /// <summary>The highest high watermark so far; the log is never truncated below it.</summary>
    public long Replicated { get; private set; }

    /// <summary>The last checkpointed high watermark, which the next process loads.</summary>
    public long NotedHighWatermark { get; set; }

    /// <summary>Everything below survives a loss of power.</summary>
    public long DurableEnd { get; set; }

    /// <summary>A start offset that is on the device: after a crash the log begins here or later.</summary>
    public long DurableStart { get; set; }

    /// <summary>How far the start was just about to move when the process was killed; 0 otherwise.</summary>
    public long LatestStart { get; set; }

    /// <summary>Everything below may have been compacted by now.</summary>
    public long CleanedUpTo { get; set; }

    /// <summary>Transactions without a marker, by producer.</summary>
    public IReadOnlyDictionary<long, ExpectedTransaction> Open => _open;

    /// <summary>The last record of a producer; null without any.</summary>
    public ExpectedRecord? LastOf(long producerId) =>
        _records.FindLast(record => record.Facts.ProducerId == producerId && record.Facts.Marker is null);

    /// <summary>Whether the log must know that a record is the last of its producer.</summary>
    public bool IsRemembered(ExpectedRecord last) => last.Offset >= Start && !(last.MayBeGone && last.WasFollowed);

    /// <summary>Notes what is about to be appended.</summary>
    public void Expect(IEnumerable<ExpectedRecord> records) => _undecided.AddRange(records);

    /// <summary>It was appended, and the log ends there.</summary>
    public void Append(IEnumerable<ExpectedRecord> records, long end)
    {
        _undecided.Clear();
        foreach (ExpectedRecord record in records)
        {
            if (record.Facts.Marker is null) LastOf(record.Facts.ProducerId)?.WasFollowed = true;
            _records.Add(record);
            Track(record);
        }

        End = end;
    }

    /// <summary>It was refused.</summary>
    public void Forget() => _undecided.Clear();

    /// <summary>Everything from an offset on is about to be cut off, a batch as a whole.</summary>
    public void BeginTruncation(long offset)
    {
        int at = _records.FindIndex(record => record.Offset >= offset);
        while (at > 0 && at < _records.Count && _records[at - 1].BatchOffset == _records[at].BatchOffset) at--;
        if (at < 0) return;
        ExpectedRecord? last = at == 0 ? null : _records[..at].FindLast(record => !record.MayBeGone);
        End = last is null ? 0 : last.Offset + 1;
        DurableEnd = Math.Min(DurableEnd, End);
        _undecided.AddRange(_records[at..]);
        _records.RemoveRange(at, _records.Count - at);
    }

    /// <summary>It was cut off, and the log ends there.</summary>
    public void EndTruncation(long end)
    {
        _undecided.Clear();
        End = end;
        Start = Math.Min(Start, end);
        DurableStart = Math.Min(DurableStart, Start);
        DurableEnd = Math.Min(DurableEnd, end);
        CleanedUpTo = Math.Min(CleanedUpTo, end);
        HighWatermark = Math.Min(HighWatermark, end);
        FollowTransactions();
    }

    /// <summary>Everything is on the device.</summary>
    public void Flushed() => DurableEnd = End;

    /// <summary>Checks the records that a new process found when it opened the log, and adopts them if they are valid.</summary>
    /// <param name="found">What it has found.</param>
    /// <param name="start">Where the log begins now.</param>
    /// <param name="end">Where it ends now.</param>
    /// <param name="hasLostPower">Whether what was not flushed may be lost.</param>
    public void Reopened(IReadOnlyList<RecordFacts> found, long start, long end, bool hasLostPower)
    {
        long certain = hasLostPower ? Math.Min(DurableEnd, End) : End;
        if (_records.FindLast(record => record.Offset < certain && !record.MayBeGone) is { } last && end <= last.Offset)
        {
            throw new InvariantViolation("Lost", $"the log ends at {end}, but {last.Facts} was safe");
        }

        // A log that was never flushed may be lost as a whole, with the id of its topic.
        if (hasLostPower && end == 0 && DurableEnd == 0) DurableStart = 0;
        long latestStart = Math.Max(Start, LatestStart);
        if (start < DurableStart || start > latestStart)
        {
            throw new InvariantViolation("Start", $"the log begins at {start}, not within {DurableStart} and {latestStart}");
        }

        LatestStart = 0;
        List<ExpectedRecord> left = [];
        int at = 0;
        foreach (RecordFacts record in found)
        {
            for (; at < _records.Count && _records[at].Offset < record.Offset; at++) Miss(_records[at], start, left);
            if (at < _records.Count && _records[at].Facts == record)
            {
                left.Add(_records[at++]);
                continue;
            }

            if (record.Offset < certain || _undecided.Find(other => other.Facts == record) is not { } known)
            {
                throw new InvariantViolation("Invented", $"{record} was never there, or not any more");
            }

            left.Add(known);
            while (at < _records.Count && _records[at].Offset <= record.Offset) at++;
        }

        for (; at < _records.Count && _records[at].Offset < end; at++) Miss(_records[at], start, left);
        _records.Clear();
        _records.AddRange(left);
        _undecided.Clear();
        (Start, End, Replicated) = (start, end, Math.Min(Replicated, end));
        (DurableStart, DurableEnd) = (Math.Min(DurableStart, start), hasLostPower ? end : Math.Min(DurableEnd, end));
        CleanedUpTo = Math.Min(CleanedUpTo, end);
        FollowTransactions();
    }

    private static void Miss(ExpectedRecord record, long start, List<ExpectedRecord> left)
    {
        if (record.MayBeGone || record.Offset < start) left.Add(record);
        else throw new InvariantViolation("Lost", $"{record.Facts} is gone");
    }

    private void FollowTransactions()
    {
        _open.Clear();
        _records.ForEach(Track);
    }

    private void Track(ExpectedRecord record)
    {
        if (record.Facts.Marker is { } commits)
        {
            if (!_open.Remove(record.Facts.ProducerId, out ExpectedTransaction? ended)) return;
            (ended.MarkerOffset, ended.IsCommitted) = (record.Offset, commits);
        }
        else if (record.IsTransactional)
        {
            if (!_open.TryGetValue(record.Facts.ProducerId, out ExpectedTransaction? transaction))
            {
                _open.Add(record.Facts.ProducerId, transaction = new ExpectedTransaction { FirstOffset = record.Offset });
            }

            record.Transaction = transaction;
        }
    }
}
