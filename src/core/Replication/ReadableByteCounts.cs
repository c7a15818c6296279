namespace KafkaCompatBroker.Replication;

/// <summary>
/// Running totals of the bytes that have become readable under each read limit. Only differences are meaningful: they show a parked fetch
/// how much has arrived, whatever moved the limit. Where the exact number is unknown, they overestimate.
/// </summary>
internal struct ReadableByteCounts
{
    private const int EntriesMax = 1_024;

    private Queue<(long EndOffset, int Bytes)>? _aboveHighWatermark;
    private long _aboveEntries;
    private long _logEnd;
    private long _highWatermark;
    private long _stable;
    private long _highWatermarkAtStable;

    public readonly long Of(ReadLimit limit) => limit switch
    {
        ReadLimit.HighWatermark => _highWatermark,
        ReadLimit.LastStableOffset => _stable,
        _ => _logEnd,
    };

    /// <summary>Counts a batch that is committed as soon as it is appended, which is always the case without followers.</summary>
    public void AppendedAndCommitted(int bytes)
    {
        _logEnd += bytes;
        _highWatermark += bytes;
    }

    public void Appended(long endOffset, int bytes)
    {
        _logEnd += bytes;
        _aboveHighWatermark ??= new();

        // While no follower fetches, further appends are kept as one sum, which is counted together with the last queued entry.
        if (_aboveHighWatermark.Count < EntriesMax && _aboveEntries == 0)
        {
            _aboveHighWatermark.Enqueue((endOffset, bytes));
        }
        else
        {
            _aboveEntries += bytes;
        }
    }

    public void HighWatermarkMoved(long highWatermark)
    {
        long before = _highWatermark;
        while (_aboveHighWatermark is { Count: > 0 } above && above.Peek().EndOffset <= highWatermark)
        {
            _highWatermark += above.Dequeue().Bytes;
        }

        if (_aboveHighWatermark is { Count: 0 })
        {
            _highWatermark += _aboveEntries;
            _aboveEntries = 0;
        }

        if (_highWatermark == before) _highWatermark++;
    }

    /// <summary>Counts everything under the high watermark as stable, which is too much while a transaction is open.</summary>
    public void LastStableOffsetMoved()
    {
        _stable += Math.Max(1, _highWatermark - _highWatermarkAtStable);
        _highWatermarkAtStable = _highWatermark;
    }

    /// <summary>Wakes follower fetches after a change other than new records.</summary>
    public void WakeFollowers() => _logEnd++;

    /// <summary>A truncation invalidates the counts, so every fetch reads again.</summary>
    public void Truncated()
    {
        _aboveHighWatermark?.Clear();
        _aboveEntries = 0;
        WakeAll();
    }

    /// <summary>Makes every fetch read again.</summary>
    public void WakeAll()
    {
        _logEnd++;
        _highWatermark++;
        _stable++;
    }
}
