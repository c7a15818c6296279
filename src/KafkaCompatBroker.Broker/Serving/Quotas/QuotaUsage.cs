using KafkaCompatBroker.Metadata.Quotas;

namespace KafkaCompatBroker.Broker.Serving.Quotas;

/// <summary>The usage of one quota by all clients that share it. Thread-safe.</summary>
internal sealed class QuotaUsage(QuotaWindows windows)
{
    private readonly Lock _gate = new();
    private readonly UsageRate _rate = new(windows);
    private long _lastUsedMs;
    private UsageRate? _throttles;
    private UsageRate? _throttledMs;

    /// <summary>The token bucket of a controller mutation quota; only the controller uses it, one command at a time.</summary>
    public TokenBucket Tokens { get; } = new(windows);

    public long CreatedMs { get; init; }

    /// <summary>When it was used last, in milliseconds; the largest value before its first use.</summary>
    public long LastUsedMs
    {
        get => Volatile.Read(ref _lastUsedMs);
        set => Volatile.Write(ref _lastUsedMs, value);
    }

    /// <summary>Records usage and returns the throttle time in milliseconds.</summary>
    public int Charge(double amount, double perSecondMax, long nowMs)
    {
        LastUsedMs = nowMs;
        lock (_gate)
        {
            _rate.Add(amount, nowMs);
            int throttleMs = (int)Math.Min(int.MaxValue, _rate.ThrottleMs(perSecondMax, nowMs));
            if (throttleMs > 0)
            {
                (_throttles ??= new(windows)).Add(1, nowMs);
                (_throttledMs ??= new(windows)).Add(throttleMs, nowMs);
            }

            return throttleMs;
        }
    }

    /// <summary>The usage per second and the mean throttle time in the current windows.</summary>
    public (double PerSecond, double ThrottleMs) Measure(long nowMs)
    {
        lock (_gate)
        {
            double throttles = _throttles?.PerSecond(nowMs) ?? 0;
            double throttledMs = _throttledMs?.PerSecond(nowMs) ?? 0;
            return (Math.Max(0, _rate.PerSecond(nowMs)), throttles > 0 ? throttledMs / throttles : 0);
        }
    }

    /// <summary>Records usage without throttling; a negative amount undoes earlier usage.</summary>
    public void Note(double amount, long nowMs)
    {
        lock (_gate) _rate.Add(amount, nowMs);
    }
}
