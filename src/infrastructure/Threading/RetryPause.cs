namespace KafkaCompatBroker.Threading;

/// <summary>Exponential backoff: the pause doubles after each failed attempt, up to a maximum. Not thread-safe.</summary>
public sealed class RetryPause(TimeSpan first, TimeSpan longest)
{
    private TimeSpan _last;

    public TimeSpan Next()
    {
        TimeSpan next = _last == TimeSpan.Zero ? first : _last * 2;
        return _last = next < longest ? next : longest;
    }

    /// <summary>Resets the backoff after progress.</summary>
    public void Reset() => _last = TimeSpan.Zero;
}
