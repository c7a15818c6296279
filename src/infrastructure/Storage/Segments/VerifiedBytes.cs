namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Which bytes of a segment need no check before they are served: those that this process wrote or checked a short time ago, as long as no
/// read has missed the page cache near them. Reads at the end of a log thus cost nothing, and what comes from the device is checked.
/// Any thread; a lost update costs one check too many.
/// </summary>
internal sealed class VerifiedBytes
{
    /// <summary>Bytes count for one to two such periods: another program may load evicted pages, which no read here sees.</summary>
    public const long PeriodMs = 30_000;

    // More than the kernel reads ahead. A reader that is further behind does not make those at the end of the log check their bytes.
    private const int ReadAheadBytesMax = 64 * 1024 * 1024;

    // Consumers at different places each extend a range of their own.
    private const int RangesMax = 16;

    private volatile int _allFrom;

    // What readers have checked, the most recent first. No two ranges touch. Null for none, because to store an empty array in
    // every segment would make the next garbage collection visit them all.
    private (int From, int To)[]? _ranges;
    private long _periodStartMs;
    private int _sizeAtPeriodStart;

    public bool Covers(int from, int to)
    {
        if (from >= _allFrom) return true;
        foreach ((int From, int To) range in Volatile.Read(ref _ranges) ?? [])
        {
            if (from >= range.From && Math.Min(to, _allFrom) <= range.To) return true;
        }

        return false;
    }

    /// <summary>Nothing before a position counts as checked; everything from it on does.</summary>
    public void OnlyFrom(int position)
    {
        _allFrom = position;
        Volatile.Write(ref _ranges, null);
    }

    /// <summary>Bytes were not in the page cache. The kernel now loads them and those behind them, so later reads see no miss.</summary>
    public void NoteMiss(int position, int sizeBytes) => OnlyFrom(_allFrom - position > ReadAheadBytesMax ? _allFrom : sizeBytes);

    /// <summary>Called periodically, by one thread at a time.</summary>
    public void Expire(long wallClockMs, int sizeBytes)
    {
        if (Math.Abs(wallClockMs - _periodStartMs) < PeriodMs) return;

        OnlyFrom(Math.Max(_allFrom, _sizeAtPeriodStart));
        _periodStartMs = wallClockMs;
        _sizeAtPeriodStart = sizeBytes;
    }

    public void Add(int from, int to)
    {
        (int From, int To)[]? before = Volatile.Read(ref _ranges);
        Span<(int From, int To)> after = stackalloc (int, int)[RangesMax];
        int count = 1;
        foreach ((int From, int To) range in before ?? [])
        {
            if (from <= range.To && to >= range.From) (from, to) = (Math.Min(from, range.From), Math.Max(to, range.To));
            else if (count < RangesMax) after[count++] = range;
        }

        // Ranges that were forgotten meanwhile must not come back.
        after[0] = (from, to);
        Interlocked.CompareExchange(ref _ranges, after[..count].ToArray(), before);
    }
}
