using System.IO.Enumeration;

namespace KafkaCompatBroker.Metrics;

/// <summary>The name of an MBean, domain:key=value,..., or a pattern of names: * and ? in domain and values, * for further keys.</summary>
internal sealed class BeanPattern
{
    private readonly string _domain;
    private readonly Dictionary<string, string> _keys = [];
    private readonly bool _admitsMore;

    /// <exception cref="FormatException">The text is neither.</exception>
    public BeanPattern(string text)
    {
        string[] halves = text.Split(':', 2);
        _domain = halves[0];
        foreach (string part in Parts(halves.ElementAtOrDefault(1) ?? ""))
        {
            // Metricbeat's own list names a key twice.
            if (part == "*")
            {
                _admitsMore = true;
            }
            else if (part.Split('=', 2) is not [{ Length: > 0 } key, var value] || !(_keys.TryAdd(key, value) || _keys[key] == value))
            {
                throw new FormatException($"{text} is no name of an MBean.");
            }
        }

        IsPattern = text.Where((letter, at) => letter is '*' or '?' && (at == 0 || text[at - 1] != '\\')).Any();
    }

    public bool IsPattern { get; }

    /// <summary>The name with its keys in the order of the alphabet.</summary>
    public string Canonical =>
        $"{_domain}:{string.Join(',', _keys.Keys.Order(StringComparer.Ordinal).Select(key => $"{key}={_keys[key]}"))}";

    /// <summary>A value as it stands in a name: in quotes unless it is plain.</summary>
    public static string Quote(string value) =>
        value.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-' or '%' or ' ')
            ? value : $"\"{string.Concat(value.Select(Escape))}\"";

    /// <summary>Whether a name would match if it had the keys that it lacks.</summary>
    public bool MayMatch(BeanPattern name) => Fits(_domain, name._domain)
        && name._keys.All(key => _keys.TryGetValue(key.Key, out string? wanted) ? Fits(wanted, key.Value) : _admitsMore);

    public bool Matches(BeanPattern name) => MayMatch(name) && _keys.Keys.All(name._keys.ContainsKey);

    private static string Escape(char letter) =>
        char.IsControl(letter) ? $"%{(int)letter:X2}" : letter is '"' or '\\' or '*' or '?' ? $"\\{letter}" : $"{letter}";

    private static bool Fits(string pattern, string text) =>
        pattern == text || FileSystemName.MatchesSimpleExpression(pattern, text, ignoreCase: false);

    private static IEnumerable<string> Parts(string keys)
    {
        bool isQuoted = false;
        int start = 0;
        for (int at = 0; at < keys.Length; at++)
        {
            if (keys[at] == ',' && !isQuoted)
            {
                yield return keys[start..at];
                start = at + 1;
            }

            isQuoted ^= keys[at] == '"';
            at += isQuoted && keys[at] == '\\' ? 1 : 0;
        }

        yield return keys[start..];
    }
}
