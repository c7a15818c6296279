using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration;

/// <summary>Which properties a node has, Kafka's and this product's own, what their defaults are, and when a change takes effect.</summary>
public static class PropertyCatalog
{
    public const string InitialControllers = "initial.controllers";
    public const string BearerTokenFile = "sasl.oauthbearer.jwks.bearer.token.file";
    public const string CreateTopics = "create.topics";
    public const string CreateTopicsSeparator = "create.topics.separator";

    private const string NameCharacters = "abcdefghijklmnopqrstuvwxyz.";

    // The search for a correction takes the square of the length. No property is nearly as long.
    private const int CorrectedLengthMax = 200;

    private static readonly string[] OnlyOfExecutable = [CreateTopics, CreateTopicsSeparator];

    /// <summary>Whether the executable reads a property.</summary>
    public static bool Contains(string name) => BrokerConfigRules.IsKnown(name) || IsOnlyOfFile(name) || IsOfPlugin(name);

    /// <summary>Whether an embedded node reads it too.</summary>
    public static bool IsOfEveryNode(string name) => Contains(name) && !OnlyOfExecutable.Contains(name);

    /// <summary>The value that applies when a property is not set, as one would write it; null if there is none.</summary>
    public static string? DefaultOf(string name) => name == StaticSecurity.AllowEveryone
        ? "false" : ConfigResolver.DefinitionOf(name).Default ?? AddedProperties.Find(name)?.Default;

    /// <summary>Whether it, or its name in milliseconds, can be a dynamic default of all brokers.</summary>
    public static bool IsDynamic(string name)
    {
        if (name == StateMemoryConfig.Property.Name) return true;
        bool isOtherUnit = NodeConfiguration.SynonymsOf(name).Any(synonym => synonym.Name == name && synonym.Factor != 1);
        string main = isOtherUnit ? NodeConfiguration.MainName(name) : name;
        return (ConfigDefinitions.Broker.Find(main) ?? OwnSettings.Find(main)) is { } definition
            ? definition.UpdateMode == ConfigUpdateMode.ClusterWide
            : name.StartsWith("listener.", StringComparison.Ordinal) && BrokerConfigRules.IsKnown(name)
                && BrokerConfigRules.FindUnusable(name, "1", isOneBroker: false) is null;
    }

    /// <summary>Whether Kafka does not define a property, and a dynamic value of it would have no effect.</summary>
    public static bool IsReadOnlyAtStart(string name) =>
        StaticSecurity.Contains(name) || (IsOnlyOfFile(name) && !BrokerConfigRules.IsKnown(name));

    /// <summary>The end of the executable's warning about an unknown name; empty when no property is similar.</summary>
    public static string Hint(string name) =>
        (Nearest(name) ?? Spelling.Nearest(name, OnlyOfExecutable)) is { } near ? $"; did you mean '{near}'?" : "";

    /// <summary>The property of every node that an unknown name probably means; null when none is similar.</summary>
    public static string? Nearest(string name)
    {
        if (name.Length > CorrectedLengthMax) return null;
        if (ConfigDefinitions.Topic.Find(name) is { BrokerSynonyms: [var synonym, ..] }) return synonym.Name;
        name = name.ToLowerInvariant();
        IEnumerable<AddedProperty> added =
            AddedProperties.Sections.SelectMany(static section => section.Properties).Concat(TieringProperties.All);

        // Names with a listener prefix can be tested, but there is no list of them.
        return SingleEdits(name).Prepend(name).FirstOrDefault(IsOfEveryNode)
            ?? Spelling.Nearest(name, ConfigDefinitions.Broker.Names.Concat(added.Select(static property => property.Name)));
    }

    private static bool IsOnlyOfFile(string name) =>
        name is StaticSecurity.SuperUsers or StaticSecurity.AllowEveryone or InitialControllers or BearerTokenFile
        || (name.StartsWith("listener.name.", StringComparison.Ordinal) && name.EndsWith($".{BearerTokenFile}", StringComparison.Ordinal))
        || AddedProperties.Contains(name) || TieringProperties.All.Any(added => added.Name == name) || OnlyOfExecutable.Contains(name)
        || JavaOptions.SecurityNames.Contains(name) || AclGroupProperties.IsOfTokens(name);

    // Kafka's prefixes for plug-ins take any name, and its tools may set them dynamically.
    private static bool IsOfPlugin(string name) => ConfigProviders.Owns(name) || name.Split('.') is ["rsm" or "rlmm", "config", _, ..];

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
