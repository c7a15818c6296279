namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>
/// Spaces out the rounds of a log that fail. The first failure may be chance, but a round that needs more than the heap or the disk has
/// would fail again and again, and endanger the rest of the node each time.
/// </summary>
internal sealed class FailureBackoff
{
    private const long DelayMsMin = 60_000;
    private const long DelayMsMax = 3_600_000;

    // Room often returns soon, and compaction may be what frees the disk.
    private const long DelayWithoutRoomMsMax = 300_000;

    private long? _failedAtMs;
    private long _delayMs;

    /// <summary>A clock that steps back ends the delay.</summary>
    public bool IsWaiting(long wallClockMs) => wallClockMs >= _failedAtMs && wallClockMs < _failedAtMs + _delayMs;

    public void OnRoundEnded(bool hasFailed, long wallClockMs, bool lacksRoom = false)
    {
        long delayMsMax = lacksRoom ? DelayWithoutRoomMsMax : DelayMsMax;
        _delayMs = hasFailed && _failedAtMs is not null ? Math.Clamp(2 * _delayMs, DelayMsMin, delayMsMax) : 0;
        _failedAtMs = hasFailed ? wallClockMs : null;
    }
}
