using System.Text.RegularExpressions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools;

/// <summary>
/// Chooses topics as tools do: by a list with commas, of names and of regular expressions for the whole name. An entry that is a legal
/// topic name means only that topic.
/// </summary>
internal sealed class TopicPattern : ITopicSelection
{
    private readonly string[] _names;
    private readonly bool _isAsKafka;
    private readonly Regex? _expression;

    /// <param name="text">The value of the option.</param>
    /// <param name="isAsKafka">Lets a period in a name match any character. Only for a script of Apache Kafka that changes nothing.</param>
    /// <exception cref="ToolFailure">The text is not a valid regular expression.</exception>
    public TopicPattern(string text, bool isAsKafka = false)
    {
        string pattern = text.Trim().Trim('"', '\'').Replace(" ", "", StringComparison.Ordinal);
        (_names, _isAsKafka) = (pattern.Split(','), isAsKafka);
        // Plain names need no Regex, which takes longer to construct than the rest of the command takes to run.
        if (pattern.All(static character => char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-' or ',')) return;
        try
        {
            // On its own first: within the anchors, a)|(b would be valid and match every topic that begins with a.
            _ = new Regex(pattern, RegexOptions.CultureInvariant);

            // The comma of a count, as in a{1,2}, separates nothing.
            IEnumerable<string> entries = Regex.Split(pattern, @",(?!\d*})");
            if (!isAsKafka) entries = entries.Select(TopicName.AsExpression);
            _expression = new Regex($"^(?:{string.Join('|', entries)})$", RegexOptions.CultureInvariant);
        }
        catch (ArgumentException)
        {
            throw new ToolFailure($"{text} is an invalid regex.");
        }
    }

    public bool Matches(string topic) => _expression?.IsMatch(topic) ?? Array.Exists(_names, name => IsLike(name, topic));

    /// <summary>The cluster's topics that match, in order. Those with its own state match only by their names.</summary>
    public List<string> FindIn(ClusterClient client)
    {
        Lazy<string> registry = new(client.FindRegistryTopic);
        return
        [
            .. client.Metadata("listTopics").Topics.Select(static topic => topic.Name!)
                .Where(name => _names.Contains(name) || (Matches(name) && !OwnTopics.Contains(name, registry.Value)))
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>As <see cref="FindIn"/>, for a command that must change either all topics that are named or none.</summary>
    /// <exception cref="ToolFailure">A name in the list is that of no topic.</exception>
    public List<string> FindAllIn(ClusterClient client)
    {
        List<string> found = FindIn(client);

        // A comma inside a group or a class, as in (a,b,c)-eu, does not end an entry.
        bool areEntriesWhole = _names.All(static entry => entry.Count('(') == entry.Count(')') && entry.Count('[') == entry.Count(']'));
        string[] missing = [.. _names.Where(name => areEntriesWhole && TopicName.FindProblem(name) is null).Except(found)];
        return missing is [] || found is [] ? found : throw new ToolFailure(
            $"These topics do not exist, or you may not describe them: {string.Join(", ", missing)}. Nothing was changed. "
            + "Correct the names, or give --if-exists.");
    }

    /// <summary>The plain names that match none of some topics. An expression has none.</summary>
    public IEnumerable<string> Unmatched(IReadOnlyCollection<string> topics) =>
        _expression is null ? _names.Where(name => name.Length > 0 && !topics.Any(topic => IsLike(name, topic))) : [];

    public override string ToString() => string.Join(',', _names);

    private bool IsLike(string name, string topic) => name == topic
        || (_isAsKafka && name.Length == topic.Length && name.Zip(topic).All(static two => two.First == '.' || two.First == two.Second));
}
