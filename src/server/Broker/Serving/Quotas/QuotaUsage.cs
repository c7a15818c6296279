using KafkaCompatBroker.Metadata.Quotas;

namespace KafkaCompatBroker.Broker.Serving.Quotas;

/// <summary>The usage of one quota by all clients that share it. Thread-safe.</summary>
internal sealed class QuotaUsage(QuotaWindows windows)
{
    private const double MsPerSecond = 1000;

    private readonly Lock _gate = new();
    private readonly UsageRate _rate = new(windows);
    private long _lastUsedMs;
    private (double Amount, long AtMs)? _oversized;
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
            return CountThrottle(_rate.ThrottleMs(perSecondMax, nowMs), nowMs);
        }
    }

    /// <summary>
    /// Records usage only if the quota admits it now. A batch that is larger than an idle client may use might never be admitted, so it
    /// is admitted at once, and nothing else is until the average is back at the quota. The windows would forget it before that.
    /// </summary>
    public bool TryCharge(double amount, bool isSingleBatch, double perSecondMax, long nowMs, out int throttleMs)
    {
        LastUsedMs = nowMs;
        lock (_gate)
        {
            throttleMs = CountThrottle(OversizedLeftMs(perSecondMax, nowMs), nowMs);
            if (throttleMs > 0) return false;

            _rate.Add(amount, nowMs);
            // With a single window, AtOnceMax is 0. Waiting for at least all windows keeps a batch from being counted twice.
            double burst = windows.Burst(perSecondMax);
            bool isOversized = isSingleBatch && amount > Math.Max(windows.AtOnceMax(perSecondMax), burst / 2);
            _oversized = isOversized ? (Math.Max(_rate.Total(nowMs), burst), nowMs) : null;
            throttleMs = CountThrottle(Math.Max(_rate.ThrottleMs(perSecondMax, nowMs), OversizedLeftMs(perSecondMax, nowMs)), nowMs);
            if (throttleMs == 0 || isOversized) return true;
            _rate.Add(-amount, nowMs);
            return false;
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

    /// <summary>Records usage without throttling.</summary>
    public void Note(double amount, long nowMs)
    {
        lock (_gate) _rate.Add(amount, nowMs);
    }

    private double OversizedLeftMs(double perSecondMax, long nowMs) =>
        _oversized is var (amount, atMs) ? Math.Round(amount / perSecondMax * MsPerSecond) - (nowMs - atMs) : 0;

    private int CountThrottle(double waitMs, long nowMs)
    {
        int throttleMs = (int)Math.Clamp(waitMs, 0, int.MaxValue);
        if (throttleMs > 0)
        {
            (_throttles ??= new(windows)).Add(1, nowMs);
            (_throttledMs ??= new(windows)).Add(throttleMs, nowMs);
        }

        return throttleMs;
    }
}
