namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// A cache of parsed regular expressions. Each is needed when a member subscribes with it and whenever topics are created, and parsing one
/// costs more than matching thousands of names.
/// </summary>
internal sealed class TopicPatterns
{
    /// <summary>Few, because the automaton of an expression may grow to megabytes.</summary>
    private const int KnownMax = 100;

    private readonly Dictionary<string, TopicPattern> _known = new(StringComparer.Ordinal);

    /// <param name="error">Why the expression is invalid; null when it is valid.</param>
    /// <returns>Null when the expression is invalid.</returns>
    public TopicPattern? Find(string expression, out string? error)
    {
        error = null;
        if (_known.TryGetValue(expression, out TopicPattern? known)) return known;
        try
        {
            TopicPattern pattern = TopicPattern.Parse(expression);
            if (_known.Count >= KnownMax) _known.Clear();
            _known.Add(expression, pattern);
            return pattern;
        }
        catch (FormatException exception)
        {
            error = exception.Message;
            return null;
        }
    }
}
