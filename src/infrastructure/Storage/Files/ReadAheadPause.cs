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

    private long _endMs = long.MinValue;

    public long NowMs => time.MonotonicMs();

    public bool IsActive => NowMs < Volatile.Read(ref _endMs);

    public void Begin() => Volatile.Write(ref _endMs, NowMs + LengthMs);
}
