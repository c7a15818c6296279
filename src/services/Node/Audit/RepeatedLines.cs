namespace KafkaCompatBroker.Node.Audit;

/// <summary>
/// Writes the first authentication or refusal of a kind, principal and address at once, and its repetitions as one line with a count at the
/// next <see cref="Flush"/>. A client therefore cannot flood the log. Thread-safe.
/// </summary>
internal sealed class RepeatedLines(AuditWriter writer)
{
    private const int KindsMax = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string, string, string?, string?, int), (AuditLine Line, long Count)> _seen = [];

    public void Add(AuditLine line)
    {
        // A log-in with other groups is no repetition.
        int groups = line.Action.Details.SelectMany(static detail => detail.Value as string[] ?? []).Aggregate(0, HashCode.Combine);
        var key = (line.Action.Action, line.Outcome, line.Actor.Principal, line.Actor.Address, Groups: groups);
        lock (_gate)
        {
            if (_seen.Count >= KindsMax && !_seen.ContainsKey(key))
            {
                // Beyond the limit the events are still counted, without saying whose they are.
                key.Principal = null;
                key.Address = null;
                key.Groups = 0;
                line = line with { Actor = default };
            }

            bool isRepeated = _seen.TryGetValue(key, out (AuditLine Line, long Count) known);
            _seen[key] = (Bounded(line), isRepeated ? known.Count + 1 : 0);
            if (isRepeated) return;
        }

        writer.Add(line);
    }

    /// <summary>Writes the last repetition of each kind, with their number. A kind that was not repeated is forgotten.</summary>
    public void Flush()
    {
        List<(AuditLine Line, long Count)> repeated = [];
        lock (_gate)
        {
            foreach (var (key, entry) in _seen.ToArray())
            {
                if (entry.Count == 0)
                {
                    _seen.Remove(key);
                    continue;
                }

                repeated.Add(entry);
                _seen[key] = (entry.Line, 0);
            }
        }

        foreach ((AuditLine line, long count) in repeated) writer.Add(line, count);
    }

    private static AuditLine Bounded(AuditLine line) => line with
    {
        Actor = line.Actor with { ClientId = AuditLine.Shorten(line.Actor.ClientId) },
        Action = line.Action with
        {
            Resource = AuditLine.Shorten(line.Action.Resource)!,
            Details = Array.ConvertAll(line.Action.Details, static detail =>
                (detail.Name, detail.Value is string text ? AuditLine.Shorten(text) : detail.Value)),
        },
    };
}
