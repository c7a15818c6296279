namespace KafkaCompatBroker.Threading;

/// <summary>
/// Decides which failures of retried work are logged: a new reason at once, and a repeated one after an interval. Work may have parts, such
/// as partitions, which fail and recover one by one and are logged together. Thread-safe.
/// </summary>
public sealed class RepeatedFailures(TimeProvider time, long intervalMs = 60_000)
{
    // A limit is needed because clients can cause any number of failures.
    private const int FailuresMax = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Work, string Reason), (long LoggedMs, HashSet<object?> Parts)> _failing = [];

    public bool ShouldLog(string work, string reason, object? part = null)
    {
        long nowMs = time.MonotonicMs();
        lock (_lock)
        {
            if (_failing.TryGetValue((work, reason), out var known))
            {
                known.Parts.Add(part);
                if (nowMs - known.LoggedMs < intervalMs) return false;
            }

            if (_failing.Count >= FailuresMax) _failing.Clear();
            _failing[(work, reason)] = (nowMs, known.Parts ?? [part]);
            return true;
        }
    }

    /// <summary>Forgets that a part has failed at some work, or at any. True if it was the last part to fail at that work.</summary>
    public bool Forget(object part, string? work = null)
    {
        bool wasFailing = false, isStillFailing = false;
        lock (_lock)
        {
            foreach ((var failure, (_, HashSet<object?> parts)) in _failing)
            {
                if (work is not null && work != failure.Work) continue;
                wasFailing |= parts.Remove(part);
                if (parts.Count == 0) _failing.Remove(failure);
                else isStillFailing = true;
            }
        }

        return wasFailing && !isStillFailing;
    }
}
