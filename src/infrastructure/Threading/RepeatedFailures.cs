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

    // By hash codes, because the texts may have a client's names, of 32 KiB each. A collision only suppresses a line for a minute.
    private readonly Dictionary<(int Work, int Reason), long> _loggedMs = [];

    public bool ShouldLog(string work, string reason)
    {
        long nowMs = time.MonotonicMs();
        (int, int) key = (work.GetHashCode(StringComparison.Ordinal), reason.GetHashCode(StringComparison.Ordinal));
        lock (_lock)
        {
            if (_loggedMs.TryGetValue(key, out long loggedMs) && nowMs - loggedMs < IntervalMs) return false;
            if (_loggedMs.Count >= FailuresMax) _loggedMs.Clear();
            _loggedMs[key] = nowMs;
            return true;
        }
    }
}
