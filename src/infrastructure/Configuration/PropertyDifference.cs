using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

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

    /// <summary>What the doctor and the console report about the responses of running brokers, by node id.</summary>
    public static string[] Describe(IReadOnlyDictionary<int, DescribeFindingsResponse> brokers)
    {
        var values = brokers.Where(static each => each.Value.Properties is not []).ToDictionary(
            static each => each.Key,
            static each => each.Value.Properties.ToDictionary(static property => property.Name, static property => property.Value));
        var configurations = brokers.Where(static each => each.Value.Settings is not [])
            .ToDictionary(static each => each.Key, static each => NodeConfiguration.From(each.Value)!);

        // The first comparison also covers what config providers supply.
        return Among(values).UnionBy(NodeConfiguration.Compare(configurations), static each => each.Name)
            .Select(each => each.Describe(configurations)).ToArray();
    }

    /// <param name="brokers">Those that have told their settings, by node id.</param>
    public string Describe(Dictionary<int, NodeConfiguration> brokers) =>
        $"{(Name == DefaultReplication.Property ? WithoutDefault(brokers) : this)}";

    public override string ToString() => $"{Name} is {string.Join(", but ", NodesByValue.Select(DescribeValue))}";

    // For a property whose default depends on the cluster, so that the value which was compared may not be the one in force.
    private PropertyDifference WithoutDefault(Dictionary<int, NodeConfiguration> brokers) => this with
    {
        NodesByValue = NodesByValue.SelectMany(static alike => alike, static (alike, id) => (Id: id, Value: alike.Key)).ToLookup(
            node => brokers.GetValueOrDefault(node.Id)?.Find(Name).Source == PropertySource.Default ? "" : node.Value,
            static node => node.Id),
    };

    private static string DescribeValue(IGrouping<string, int> alike) =>
        $"{(alike.Key == "" ? "not set" : alike.Key)} on node {string.Join(", ", alike)}";
}
