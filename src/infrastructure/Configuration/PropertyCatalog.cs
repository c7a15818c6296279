using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration;

/// <summary>The definition of every property that a node has, Kafka's and this product's own.</summary>
public static class PropertyCatalog
{
    public const string InitialControllers = "initial.controllers";
    public const string BearerTokenFile = "sasl.oauthbearer.jwks.bearer.token.file";
    public const string CreateTopics = "create.topics";
    public const string CreateTopicsSeparator = "create.topics.separator";

    private const string ListenerPrefix = "listener.name.";
    private const string NameCharacters = "abcdefghijklmnopqrstuvwxyz.";

    // The search for a correction takes the square of the length. No property is nearly as long.
    private const int CorrectedLengthMax = 200;

    private static readonly string[] OnlyOfExecutable = [CreateTopics, CreateTopicsSeparator];

    private static readonly ConfigDefinition[] OnlyOfFile =
    [
        .. AddedProperties.All, .. TieringProperties.All,
        Define(StaticSecurity.SuperUsers) with { MustMatch = true },
        Define(StaticSecurity.AllowEveryone, ConfigType.Boolean) with { Default = "false", MustMatch = true },
        Define(InitialControllers) with { Scope = PropertyScope.Quorum },
        Define(BearerTokenFile), Define(CreateTopics), Define(CreateTopicsSeparator),
        .. JavaOptions.SecurityNames.Select(
            static name => Define(name, name == JavaOptions.TrustStorePassword ? ConfigType.Password : ConfigType.String)),
    ];

    /// <summary>Without those that begin with a listener's or another prefix, and without the replication quotas.</summary>
    public static IEnumerable<ConfigDefinition> WithFixedNames =>
        ConfigDefinitions.Broker.Definitions.Concat(OnlyOfFile).Concat(OwnSettings.WithFixedNames);

    /// <summary>Its type is <see cref="ConfigType.Unknown"/> if no node reads the property.</summary>
    public static ConfigDefinition DefinitionOf(string name)
    {
        ConfigDefinition definition = ConfigResolver.DefinitionOf(name);
        if (definition.Type != ConfigType.Unknown) return definition;
        return FindOnlyOfFile(name) ?? (PropertyFamilies.TypeOf(name) is { } type ? Define(name, type) : definition);
    }

    /// <summary>Whether the executable reads a property.</summary>
    public static bool Contains(string name) => DefinitionOf(name).Type != ConfigType.Unknown;

    /// <summary>Whether an embedded node reads it too.</summary>
    public static bool IsOfEveryNode(string name) => Contains(name) && !OnlyOfExecutable.Contains(name);

    /// <summary>Whether a value must never leave the node. The query of a URL may hold a key or a signature.</summary>
    public static bool IsSecret(string name, string value) => DefinitionOf(name).Type == ConfigType.Password
        || value.Split("://").Skip(1).Any(static rest => rest.Split('/')[0].Contains('@') || rest.Contains('?'));

    /// <summary>Whether it, or its name in milliseconds, can be a dynamic default of all brokers.</summary>
    public static bool IsDynamic(string name)
    {
        if (name.StartsWith(ListenerPrefix, StringComparison.Ordinal))
        {
            return BrokerConfigRules.IsKnown(name) && BrokerConfigRules.FindUnusable(name, "1", isOneBroker: false) is null;
        }

        bool isOtherUnit = NodeConfiguration.SynonymsOf(name).Any(synonym => synonym.Name == name && synonym.Factor != 1);
        return DefinitionOf(isOtherUnit ? NodeConfiguration.MainName(name) : name).UpdateMode == ConfigUpdateMode.ClusterWide
            && ConfigDefinitions.BrokerQuota.Find(name) is null;
    }

    /// <summary>
    /// Whether Kafka does not define a property, and a dynamic value of it would have no effect. Its tools may set those of plug-ins.
    /// </summary>
    public static bool IsReadOnlyAtStart(string name) => StaticSecurity.Contains(name)
        || (!BrokerConfigRules.IsKnown(name) && (FindOnlyOfFile(name) is not null || AddedProperties.Contains(name)));

    /// <summary>The end of the executable's warning about an unknown name; empty when no property is similar.</summary>
    public static string Hint(string name) =>
        (Nearest(name) ?? Spelling.Nearest(name, OnlyOfExecutable)) is { } near ? $"; did you mean '{near}'?" : "";

    /// <summary>The property of every node that an unknown name probably means; null when none is similar.</summary>
    public static string? Nearest(string name)
    {
        if (name.Length > CorrectedLengthMax) return null;
        if (ConfigDefinitions.Topic.Find(name) is { BrokerSynonyms: [var synonym, ..] }) return synonym.Name;
        name = name.ToLowerInvariant();

        // Names with a listener prefix can be tested, but there is no list of them.
        return SingleEdits(name).Prepend(name).FirstOrDefault(IsOfEveryNode)
            ?? Spelling.Nearest(name, WithFixedNames.Select(static each => each.Name).Except(OnlyOfExecutable));
    }

    private static ConfigDefinition Define(string name, ConfigType type = ConfigType.String) =>
        new(name, type, null, ConfigImportance.Low, ConfigUpdateMode.ReadOnly, null);

    private static ConfigDefinition? FindOnlyOfFile(string name)
    {
        bool isTokenFileOfListener =
            name.StartsWith(ListenerPrefix, StringComparison.Ordinal) && name.EndsWith($".{BearerTokenFile}", StringComparison.Ordinal);
        if (isTokenFileOfListener || AclGroupProperties.IsOfTokens(name)) return Define(name);
        return Array.Find(OnlyOfFile, each => each.Name == name);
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
