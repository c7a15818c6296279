using System.Text.RegularExpressions;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Tools;

/// <summary>Chooses topics as tools do: a regular expression for the whole name, in which a comma means "or".</summary>
internal sealed class TopicPattern : ITopicSelection
{
    private readonly string[] _names;
    private readonly Regex? _expression;

    /// <exception cref="ToolFailure">The text is not a valid regular expression.</exception>
    public TopicPattern(string text)
    {
        string pattern = text.Trim().Trim('"', '\'').Replace(" ", "", StringComparison.Ordinal);
        _names = pattern.Split(',');
        // Plain names need no Regex, which takes longer to construct than the rest of the command takes to run.
        if (pattern.All(static character => char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-' or ',')) return;
        try
        {
            // On its own first: within the anchors, a)|(b would be valid and match every topic that begins with a.
            _ = new Regex(pattern, RegexOptions.CultureInvariant);
            _expression = new Regex($"^(?:{Alternatives(pattern)})$", RegexOptions.CultureInvariant);
        }
        catch (ArgumentException)
        {
            throw new ToolFailure($"{text} is an invalid regex.");
        }
    }

    public bool Matches(string topic) => _expression?.IsMatch(topic) ?? Array.Exists(_names, name => IsLike(name, topic));

    /// <summary>The plain names that match none of some topics. An expression has none.</summary>
    public IEnumerable<string> Unmatched(IReadOnlyCollection<string> topics) =>
        _expression is null ? _names.Where(name => name.Length > 0 && !topics.Any(topic => IsLike(name, topic))) : [];

    public override string ToString() => string.Join(',', _names);

    /// <summary>The comma of a count, as in a{1,2}, stays.</summary>
    private static string Alternatives(string pattern) => Regex.Replace(pattern, @",(?!\d*})", "|");

    private static bool IsLike(string name, string topic)
    {
        if (name.Length != topic.Length) return false;
        for (int i = 0; i < name.Length; i++)
        {
            if (name[i] != topic[i] && name[i] != '.') return false;
        }

        return true;
    }
}
