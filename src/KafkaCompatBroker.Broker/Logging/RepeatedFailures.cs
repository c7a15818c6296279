namespace KafkaCompatBroker.Broker.Logging;

/// <summary>
/// Decides which failures of a retried operation are logged: a new reason at once, a repeated one once a minute. Thread-safe.
/// </summary>
public sealed class RepeatedFailures(TimeProvider time)
{
    // A limit is needed because clients can cause any number of subjects.
    private const int SubjectsMax = 1000;
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (string Reason, long LoggedTicks)> _last = new(StringComparer.Ordinal);

    /// <summary>Whether this failure is to be logged now.</summary>
    public bool ShouldLog(string subject, string reason)
    {
        long nowTicks = time.GetTimestamp();
        lock (_gate)
        {
            if (_last.TryGetValue(subject, out var last) && last.Reason == reason
                && time.GetElapsedTime(last.LoggedTicks, nowTicks) < Pause)
            {
                return false;
            }

            if (_last.Count >= SubjectsMax) _last.Clear();
            _last[subject] = (reason, nowTicks);
            return true;
        }
    }
}
