using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Broker.Observability;

/// <summary>Which topics, or which groups, have series of their own.</summary>
/// <param name="Included">Null for all.</param>
/// <param name="Excluded">Null for none.</param>
internal sealed record NameFilter(Regex? Included = null, Regex? Excluded = null)
{
    public bool Admits(string name) => Included?.IsMatch(name) != false && Excluded?.IsMatch(name) != true;
}
