using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Configuration;

/// <summary>Selects the topics, or the groups, that get their own metric series.</summary>
/// <param name="Included">Null for all.</param>
/// <param name="Excluded">Null for none.</param>
public sealed record NameFilter(Regex? Included = null, Regex? Excluded = null)
{
    public bool Admits(string name) => Included?.IsMatch(name) != false && Excluded?.IsMatch(name) != true;
}
