using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration;

/// <summary>A property in which brokers differ.</summary>
public sealed record PropertyDifference(string Name, ILookup<string, int> NodesByValue)
{
    /// <summary>
    /// A broker that does not name a property lacks its listener or runs another release, and is left out. A list of members that it does
    /// not name is empty.
    /// </summary>
    /// <param name="brokers">The values of each broker, by node id.</param>
    /// <param name="joining">Only values that this broker alone has count, so that it can join during a rolling change.</param>
    public static PropertyDifference[] Among(IReadOnlyDictionary<int, Dictionary<string, string>> brokers, int? joining = null) =>
    [
        .. from name in brokers.Values.SelectMany(static values => values.Keys).Distinct()
           let telling = brokers.Keys.Order().Where(id => brokers[id].ContainsKey(name) || AclGroupProperties.IsList(name))
           let nodesByValue = telling.ToLookup(id => brokers[id].GetValueOrDefault(name, ""))
           where nodesByValue.Count > 1 && (joining is null || nodesByValue.Any(alike => alike.All(id => id == joining)))
           select new PropertyDifference(name, nodesByValue),
    ];

    public override string ToString() => $"{Name} is {string.Join(", but ", NodesByValue.Select(Describe))}";

    private static string Describe(IGrouping<string, int> alike) =>
        $"{(alike.Key == "" ? "not set" : alike.Key)} on node {string.Join(", ", alike)}";
}
