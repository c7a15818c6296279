using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Tiering;

namespace KafkaCompatBroker.Node;

/// <summary>The properties that a node reads, in the executable and embedded: Kafka's and this product's own.</summary>
public static class NodePropertyNames
{
    private const string NameCharacters = "abcdefghijklmnopqrstuvwxyz.";

    // The search for a correction takes the square of the length. No property is nearly as long.
    private const int CorrectedLengthMax = 200;

    public static bool Contains(string name) =>
        BrokerConfigRules.IsKnown(name) || AddedProperties.Contains(name) || TieringOptions.Owns(name) || ConfigProviders.Owns(name)
        || name is StaticSecurity.SuperUsers or StaticSecurity.AllowEveryone || BearerTokenFile.Owns(name)
        || JavaOptions.SecurityNames.Contains(name) || AclGroupProperties.IsOfTokens(name) || name is InitialQuorum.Property;

    /// <summary>
    /// Whether Kafka does not define a property, and a dynamic value of it would have no effect. Kafka's prefixes for plug-ins are left
    /// out, because its tools may set them. Only the executable reads create.topics.
    /// </summary>
    public static bool IsReadOnlyAtStart(string name) =>
        StaticSecurity.Contains(name) || name is "create.topics" or "create.topics.separator"
        || (Contains(name) && !BrokerConfigRules.IsKnown(name) && !ConfigProviders.Owns(name)
            && name.Split('.')[0] is not ("rsm" or "rlmm"));

    /// <summary>The property that an unknown name probably means; null when none is similar.</summary>
    public static string? Nearest(string name)
    {
        if (name.Length > CorrectedLengthMax) return null;
        if (ConfigDefinitions.Topic.Find(name) is { BrokerSynonyms: [var synonym, ..] }) return synonym.Name;
        name = name.ToLowerInvariant();
        IEnumerable<AddedProperty> added =
            AddedProperties.Sections.SelectMany(static section => section.Properties).Concat(TieringOptions.Properties);

        // Names with a listener prefix can be tested, but there is no list of them.
        return SingleEdits(name).Prepend(name).FirstOrDefault(Contains)
            ?? Spelling.Nearest(name, ConfigDefinitions.Broker.Names.Concat(added.Select(static property => property.Name)));
    }

    private static IEnumerable<string> SingleEdits(string name)
    {
        for (int at = 0; at < name.Length; at++)
        {
            yield return name.Remove(at, 1);
            if (at > 0) yield return $"{name[..(at - 1)]}{name[at]}{name[at - 1]}{name[(at + 1)..]}";
        }

        for (int at = 0; at <= name.Length; at++)
        {
            foreach (char letter in NameCharacters)
            {
                yield return $"{name[..at]}{letter}{name[at..]}";
                if (at < name.Length) yield return $"{name[..at]}{letter}{name[(at + 1)..]}";
            }
        }
    }
}
