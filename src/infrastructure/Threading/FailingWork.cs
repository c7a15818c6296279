namespace KafkaCompatBroker.Threading;

/// <summary>The work of a node whose last attempt has ended with an unexpected exception, for the doctor. Thread-safe.</summary>
public sealed class FailingWork
{
    // One defect can fail the work on every log.
    private const int CountMax = 100;

    private readonly Dictionary<(string Work, string Subject), string> _causes = [];
    private volatile bool _hasAny;

    /// <summary>Each work with the cause of its last failure.</summary>
    public string[] Describe()
    {
        List<string> lines = [];
        lock (_causes)
        {
            foreach (((string work, string subject), string cause) in _causes)
            {
                lines.Add(subject.Length > 0 ? $"{work} of {subject} ({cause})" : $"{work} ({cause})");
            }
        }

        lines.Sort(StringComparer.Ordinal);
        return [.. lines];
    }

    /// <param name="subject">What the work is done on, such as a log; may be empty.</param>
    public void Note(string work, string subject, Exception cause)
    {
        lock (_causes)
        {
            // Only the type, because a message may quote data that the doctor's user is not allowed to read.
            if (_causes.Count < CountMax) _causes[(work, subject)] = cause.GetType().Name;
            _hasAny = true;
        }
    }

    /// <summary>The work has succeeded. Without a name of work, its subject is gone.</summary>
    public void Forget(string? work, string subject)
    {
        if (!_hasAny) return;
        lock (_causes)
        {
            foreach ((string Work, string Subject) key in _causes.Keys)
            {
                if (key.Subject == subject && (work ?? key.Work) == key.Work) _causes.Remove(key);
            }

            _hasAny = _causes.Count > 0;
        }
    }
}
