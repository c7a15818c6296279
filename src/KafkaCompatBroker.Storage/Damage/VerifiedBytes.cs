namespace KafkaCompatBroker.Storage.Damage;

/// <summary>
/// Which bytes of a segment need no check before they are served: those that this process wrote or checked, until the segment has been idle
/// for an hour. Data that is written and read soon after thus costs nothing, and old data is checked once when a reader returns to it.
/// Any thread; a lost update costs one check too many.
/// </summary>
internal sealed class VerifiedBytes
{
    public const long ExpiryMs = 3_600_000;

    private volatile int _allFrom;

    // One range that readers have checked: its start in the upper half, its end in the lower.
    private long _range;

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

    public void Add(int from, int to)
    {
        long range = Volatile.Read(ref _range);
        if (from <= (int)range && to >= (int)(range >> 32))
        {
            (from, to) = (Math.Min(from, (int)(range >> 32)), Math.Max(to, (int)range));
        }

        Volatile.Write(ref _range, ((long)from << 32) | (uint)to);
    }
}
