namespace KafkaCompatBroker.Security.OAuth;

/// <summary>When a client refreshes its token: the sasl.login.refresh.* properties.</summary>
/// <param name="Factor">The fraction of the token's lifetime after which it is refreshed.</param>
/// <param name="Jitter">The maximum random addition to that fraction.</param>
/// <param name="PeriodMsMin">The minimum time since the last refresh.</param>
/// <param name="BufferMs">The minimum time that must remain before the token expires.</param>
public sealed record TokenRefresh(double Factor, double Jitter, long PeriodMsMin, long BufferMs)
{
    /// <summary>
    /// The refresh time of a token that has just been received. The two bounds apply only if its lifetime has room for both.
    /// </summary>
    /// <param name="random">A random number between 0 and 1.</param>
    public long DueMs(long wallClockMs, long endsMs, double random)
    {
        long lifeMs = endsMs - wallClockMs;
        long waitMs = (long)(lifeMs * Math.Min(1, Factor + (Jitter * random)));
        if (PeriodMsMin + BufferMs <= lifeMs) waitMs = Math.Clamp(waitMs, PeriodMsMin, lifeMs - BufferMs);
        long dueWallClockMs = wallClockMs + waitMs;
        return dueWallClockMs;
    }
}
