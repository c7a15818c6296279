namespace KafkaCompatBroker.Quorum;

/// <summary>The quorum's monotonic clock. It starts at the Unix time in milliseconds, and never jumps or goes back.</summary>
internal sealed class QuorumClock(TimeProvider time)
{
    private readonly long _startWallClockMs = time.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly long _startTimestamp = time.GetTimestamp();

    public long NowMs => _startWallClockMs + (long)time.GetElapsedTime(_startTimestamp).TotalMilliseconds;

    /// <summary>The wall clock, for the timestamps of records and for comparisons with them.</summary>
    public long WallClockMs => time.GetUtcNow().ToUnixTimeMilliseconds();
}
