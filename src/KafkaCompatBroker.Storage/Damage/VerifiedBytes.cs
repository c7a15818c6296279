namespace KafkaCompatBroker.Storage.Damage;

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

    private volatile int _allFrom;

    // One range that readers have checked: its start in the upper half, its end in the lower.
    private long _range;
    private long _periodStartMs;
    private int _sizeAtPeriodStart;

    public bool Covers(int from, int to)
    {
        long range = Volatile.Read(ref _range);
        return from >= _allFrom || (from >= (int)(range >> 32) && Math.Min(to, _allFrom) <= (int)range);
    }

    /// <summary>Nothing before a position counts as checked; everything from it on does.</summary>
    public void OnlyFrom(int position)
    {
        _allFrom = position;
        Volatile.Write(ref _range, 0);
    }

    /// <summary>Bytes were not in the page cache. The kernel now loads them and those behind them, so later reads see no miss.</summary>
    public void NoteMiss(int position, int sizeBytes) => OnlyFrom(_allFrom - position > ReadAheadBytesMax ? _allFrom : sizeBytes);

    /// <summary>Called periodically, by one thread at a time.</summary>
    public void Expire(long nowMs, int sizeBytes)
    {
        if (Math.Abs(nowMs - _periodStartMs) < PeriodMs) return;

        OnlyFrom(Math.Max(_allFrom, _sizeAtPeriodStart));
        _periodStartMs = nowMs;
        _sizeAtPeriodStart = sizeBytes;
    }

    public void Add(int from, int to)
    {
        long range = Volatile.Read(ref _range);
        if (from <= (int)range && to >= (int)(range >> 32))
        {
            from = Math.Min(from, (int)(range >> 32));
            to = Math.Max(to, (int)range);
        }

        Volatile.Write(ref _range, ((long)from << 32) | (uint)to);
    }
}
