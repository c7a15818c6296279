using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Says whether the page cache is too short for the kernel's read-ahead. With many lagging consumers, what was read ahead is then evicted
/// before its consumer returns, and every byte comes from the disk several times. Otherwise read-ahead stays on, because it keeps the disk
/// busy and costs half the CPU. The page cache is shared, so what one segment finds holds for all. Thread-safe.
/// </summary>
internal sealed class ReadAheadPause(TimeProvider time)
{
    /// <summary>Only another attempt can show that there is room again.</summary>
    public const int LengthMs = 60_000;

    /// <summary>Even a system with memory to spare evicts a page now and then, which must not slow all cold reads.</summary>
    public const int EvictionsMin = 4;

    // An eviction outweighs three returns that find their bytes, so a pause begins when more than a quarter of the read-ahead is lost.
    private const int EvictionWeight = 3;

    private long _endMs = long.MinValue;
    private int _losses;

    public long NowMs => time.MonotonicMs();

    public bool IsActive => NowMs < Volatile.Read(ref _endMs);

    /// <summary>Counts a consumer that has returned for what was read ahead. A lost update only moves the pause by one return.</summary>
    public void NoteReturn(bool isEvicted)
    {
        _losses = Math.Max(0, _losses + (isEvicted ? EvictionWeight : -1));
        if (_losses <= (EvictionsMin - 1) * EvictionWeight) return;

        _losses = 0;
        Volatile.Write(ref _endMs, NowMs + LengthMs);
    }
}
