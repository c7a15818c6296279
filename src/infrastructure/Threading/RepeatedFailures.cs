namespace KafkaCompatBroker.Threading;

/// <summary>
/// Decides which failures are logged: a new reason at once, and a repeated one after a minute. Background work uses it through
/// <see cref="FailingWork"/>. Thread-safe.
/// </summary>
public sealed class RepeatedFailures(TimeProvider time)
{
    private const long IntervalMs = 60_000;

    // A limit is needed because clients can cause any number of failures.
    private const int FailuresMax = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Work, string Reason), long> _loggedMs = [];

    public bool ShouldLog(string work, string reason)
    {
        long nowMs = time.MonotonicMs();
        lock (_lock)
        {
            if (_loggedMs.TryGetValue((work, reason), out long loggedMs) && nowMs - loggedMs < IntervalMs) return false;
            if (_loggedMs.Count >= FailuresMax) _loggedMs.Clear();
            _loggedMs[(work, reason)] = nowMs;
            return true;
        }
    }
}
