namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Makes rates of running counts without a timer: each is the growth since the count was last read, at first since the start. One thread at
/// a time.
/// </summary>
internal sealed class RecentRates(TimeProvider time)
{
    // Readers that come shortly after each other see the same rates.
    private static readonly TimeSpan SpanMin = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ForgottenAfter = TimeSpan.FromHours(1);

    private readonly long _startedTicks = time.GetTimestamp();
    private readonly Dictionary<string, Reading> _last = [];

    public double PerSecond(string name, double count)
    {
        Reading? last = _last.GetValueOrDefault(name);
        long nowTicks = time.GetTimestamp();
        TimeSpan span = time.GetElapsedTime(last?.Ticks ?? _startedTicks, nowTicks);
        if (span < SpanMin && last is not null) return last.PerSecond;

        double perSecond = span > TimeSpan.Zero ? Math.Max(0, count - (last?.Count ?? 0)) / span.TotalSeconds : 0;
        if (last is null) Forget();
        _last[name] = new(nowTicks, count, perSecond);
        return perSecond;
    }

    /// <summary>How much a sum grew for each step of a count; 0 when that stood still.</summary>
    public double Mean(string name, double sum, double count)
    {
        double growth = PerSecond(name, sum);
        return PerSecond($"{name} count", count) is > 0 and var steps ? growth / steps : 0;
    }

    // Names come and go with listeners and fetchers.
    private void Forget()
    {
        foreach ((string name, Reading reading) in _last)
        {
            if (time.GetElapsedTime(reading.Ticks) > ForgottenAfter) _last.Remove(name);
        }
    }

    private sealed record Reading(long Ticks, double Count, double PerSecond);
}
