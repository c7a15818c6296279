using System.Collections.Concurrent;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// The background work of a node that is failing. It decides what the doctor reports, and which failures are logged: one a minute for each
/// work and cause, whether or not the work has succeeded in between. Thread-safe.
/// </summary>
public sealed class FailingWork(TimeProvider time)
{
    private const long FindingAfterMs = 60_000;

    // Longer than the pause and the timeout of any attempt that may lapse.
    private const long LapseMs = 120_000;

    // One outage can fail the work on every log.
    private const int NamedSubjectsMax = 3;

    private readonly Lock _lock = new();

    // Changed under the lock. A success usually finds nothing here, and then takes no lock.
    private readonly ConcurrentDictionary<string, Outage> _outages = new(StringComparer.Ordinal);
    private TimeProvider _time = time;
    private RepeatedFailures _logged = new(time);

    /// <summary>That of the current node. Read it while the node is composed. Code that also runs outside a node is given one.</summary>
    /// <exception cref="InvalidOperationException">The caller does not belong to a node, so no doctor would see its failures.</exception>
    public static FailingWork OfNode => Supervisor.Current.Failing
        ?? throw new InvalidOperationException("This work belongs to no node. Use Supervisor.Enter, or give it a FailingWork.");

    public long NowMs => _time.MonotonicMs();

    /// <summary>Lets a test pass minutes without expiring the node's sessions. Call it before anything fails.</summary>
    public void UseClock(TimeProvider clock) => (_time, _logged) = (clock, new(clock));

    public bool Has(string work) => _outages.ContainsKey(work);

    /// <summary>Notes a failed attempt, and returns whether to log it.</summary>
    /// <param name="subject">What the work is done on, such as a log; may be empty.</param>
    /// <param name="cause">
    /// A text of ours, or the type of an exception. Its message may quote data that the doctor's user is not allowed to read.
    /// </param>
    public bool Note(string work, string subject, string cause, FailureTraits traits = FailureTraits.None)
    {
        long nowMs = NowMs;
        lock (_lock)
        {
            Outage outage = _outages.GetOrAdd(work, static _ => new());
            long sinceMs = outage.Subjects.GetValueOrDefault(subject) is { } last && !last.HasLapsed(nowMs) ? last.SinceMs : nowMs;
            Failure failure = outage.Subjects[subject] = new(cause, traits, sinceMs, nowMs);
            if ((traits.HasFlag(FailureTraits.Routine) && !failure.IsFinding) || !ShouldLog(work, cause)) return false;
            RemoveLapsed(nowMs);
            return outage.WasLogged = true;
        }
    }

    /// <summary>Notes an unexpected exception, and returns whether to log it.</summary>
    public bool Note(string work, string subject, Exception cause) => Note(work, subject, cause.GetType().Name, FailureTraits.Unexpected);

    /// <summary>For a failure that has a finding of its own, or needs none, such as a refusal for overload.</summary>
    public bool ShouldLog(string work, string cause) => _logged.ShouldLog(work, cause);

    /// <summary>The work has succeeded, or is no longer needed. True if that ends an outage that was logged.</summary>
    public bool Forget(string work, string subject = "")
    {
        if (!Has(work)) return false;
        lock (_lock)
        {
            return _outages.TryGetValue(work, out Outage? outage) && outage.Subjects.Remove(subject) && outage.Subjects.Count == 0
                && _outages.TryRemove(work, out _) && outage.WasLogged;
        }
    }

    /// <summary>No work is done on the subject any more.</summary>
    public void ForgetSubject(string subject)
    {
        foreach ((string work, _) in _outages) Forget(work, subject);
    }

    /// <summary>One line for each work and cause, so that one outage cannot hide the others.</summary>
    public string[] Describe()
    {
        lock (_lock)
        {
            RemoveLapsed(NowMs);
            IEnumerable<string> lines =
                from outage in _outages
                from failure in outage.Value.Subjects
                where failure.Value.IsFinding
                group failure.Key by (Work: outage.Key, failure.Value.Cause) into alike
                select $"{alike.Key.Work}{Name([.. alike.Order(StringComparer.Ordinal)])} ({alike.Key.Cause})";
            return [.. lines.Order(StringComparer.Ordinal)];
        }
    }

    private static string Name(string[] subjects) => subjects is [""] ? "" : $" of {string.Join(", ", subjects.Take(NamedSubjectsMax))}"
        + (subjects.Length > NamedSubjectsMax ? $" and {subjects.Length - NamedSubjectsMax} more" : "");

    private void RemoveLapsed(long nowMs)
    {
        foreach ((string work, Outage outage) in _outages)
        {
            foreach ((string subject, Failure failure) in outage.Subjects)
            {
                if (failure.HasLapsed(nowMs)) Forget(work, subject);
            }
        }
    }

    private sealed class Outage
    {
        public Dictionary<string, Failure> Subjects { get; } = new(StringComparer.Ordinal);

        public bool WasLogged { get; set; }
    }

    private sealed record Failure(string Cause, FailureTraits Traits, long SinceMs, long LastMs)
    {
        // It takes a later failure, not only time: the attempt after a single one may be slow, as a throttled compaction is.
        public bool IsFinding => Traits.HasFlag(FailureTraits.Unexpected) || LastMs - SinceMs >= FindingAfterMs;

        public bool HasLapsed(long nowMs) => Traits.HasFlag(FailureTraits.Lapsing) && nowMs - LastMs >= LapseMs;
    }
}
