namespace KafkaCompatBroker.Security.OAuth;

/// <summary>When a client gets itself a new token: the properties sasl.login.refresh.*.</summary>
/// <param name="Factor">After which share of the token's life.</param>
/// <param name="Jitter">How much chance may add to that share.</param>
/// <param name="PeriodMsMin">Not sooner than this after the last.</param>
/// <param name="BufferMs">Not later than this before its end.</param>
public sealed record TokenRefresh(double Factor, double Jitter, long PeriodMsMin, long BufferMs)
{
    /// <summary>The moment for a token that has just come. The two bounds count only where its life has room for both.</summary>
    /// <param name="chance">Between 0 and 1.</param>
    public long DueMs(long nowMs, long endsMs, double chance)
    {
        long lifeMs = endsMs - nowMs;
        long waitMs = (long)(lifeMs * Math.Min(1, Factor + (Jitter * chance)));
        return nowMs + (PeriodMsMin + BufferMs > lifeMs ? waitMs : Math.Clamp(waitMs, PeriodMsMin, lifeMs - BufferMs));
    }
}
