namespace KafkaCompatBroker.Metadata.Quotas;

/// <summary>
/// A token bucket that refills at the quota's rate, up to the burst size of all windows (KIP-599). Unlike a rate, it forgets a burst as
/// soon as the tokens are refilled. Not thread-safe.
/// </summary>
/// <param name="windows">How large a burst may be.</param>
public sealed class TokenBucket(QuotaWindows windows)
{
    private const double MsPerSecond = 1000;

    private double _tokens;
    private long? _refilledMs;

    /// <summary>The available tokens; negative when the bucket is overdrawn.</summary>
    /// <param name="perSecond">The quota.</param>
    public double Tokens(double perSecond, long nowMs)
    {
        double burst = windows.Burst(perSecond);
        double elapsedMs = Math.Max(0, nowMs - (_refilledMs ?? nowMs));
        _tokens = _refilledMs is null ? burst : Math.Min(burst, _tokens + (perSecond * elapsedMs / MsPerSecond));
        _refilledMs = nowMs;
        return _tokens;
    }

    /// <summary>Takes tokens, overdrawing the bucket if necessary.</summary>
    /// <param name="perSecond">The quota.</param>
    public void Take(double count, double perSecond, long nowMs) => _tokens = Tokens(perSecond, nowMs) - count;

    /// <summary>The time until the bucket is no longer overdrawn.</summary>
    /// <param name="perSecond">The quota.</param>
    /// <returns>Milliseconds; 0 when it is not overdrawn.</returns>
    public long ThrottleMs(double perSecond, long nowMs) =>
        Math.Max(0, (long)Math.Round(-Tokens(perSecond, nowMs) / perSecond * MsPerSecond, MidpointRounding.AwayFromZero));
}
