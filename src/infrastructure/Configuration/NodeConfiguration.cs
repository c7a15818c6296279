using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Configuration;

/// <summary>Where a value comes from. A later one wins, and the numbers are those of DescribeFindings.</summary>
public enum PropertySource : sbyte
{
    Default = 0,
    File = 1,
    Environment = 2,
    Cluster = 3,
    Broker = 4,
}

/// <summary>A property as one source sets it.</summary>
/// <param name="Name">As it was written.</param>
/// <param name="Value">Null if the node withholds it.</param>
/// <param name="Source">Where it is set.</param>
public sealed record PropertySetting(string Name, string? Value, PropertySource Source)
{
    /// <summary>False for a property that the node ignores.</summary>
    public bool IsKnown { get; init; } = true;

    public bool IsDynamic => Source >= PropertySource.Cluster;
}

/// <summary>What a running node tells of its properties.</summary>
public sealed class NodeConfiguration(IReadOnlyList<PropertySetting> settings)
{
    /// <summary>What is compared in place of a secret, or of an address or a path of one machine.</summary>
    public const string IsSet = "set";

    public IReadOnlyList<PropertySetting> Settings => settings;

    /// <summary>Without the dynamic properties.</summary>
    public NodeConfiguration Static => new([.. settings.Where(static setting => !setting.IsDynamic)]);

    /// <summary>Without the dynamic properties of this one broker.</summary>
    public NodeConfiguration WithoutOwnDynamic => new([.. settings.Where(static setting => setting.Source != PropertySource.Broker)]);

    /// <summary>The properties that are set and that all brokers should share, each by its <see cref="MainName"/>.</summary>
    public IEnumerable<string> SharedNames => settings
        .Where(static each => each.IsKnown && !PropertyCatalog.DefinitionOf(each.Name).MayDiffer
            && ConfigDefinitions.BrokerQuota.Find(each.Name) is null)
        .Select(static each => MainName(each.Name)).Distinct();

    /// <summary>What a node may tell: no value of a secret or unknown property, and none that a config provider has supplied.</summary>
    public static NodeConfiguration Of(BrokerConfig node, DynamicBrokerConfigs dynamic)
    {
        return new(
        [
            .. node.Given.Select(each => Tell(
                each.Key, node.Unresolved.GetValueOrDefault(each.Key, each.Value),
                node.Overridden.Contains(each.Key) ? PropertySource.Environment : PropertySource.File)),
            .. Stored(dynamic.OfCluster, PropertySource.Cluster),
            .. Stored(dynamic.OfBroker, PropertySource.Broker),
        ]);

        // A value that the node cannot apply hides nothing, and has a finding of its own.
        IEnumerable<PropertySetting> Stored(IReadOnlyDictionary<string, string> configs, PropertySource source) =>
            from each in configs
            where BrokerConfigRules.IsKnown(each.Key)
            where BrokerConfigRules.FindUnusable(each.Key, each.Value, isOneBroker: source == PropertySource.Broker) is null
            select Tell(each.Key, each.Value, source);

        static PropertySetting Tell(string name, string value, PropertySource source) => PropertyCatalog.Contains(name)
            ? new(name, PropertyCatalog.IsSecret(name, value) ? null : value, source)
            : new(name, null, source) { IsKnown = false };
    }

    /// <summary>Null if the user lacks DESCRIBE_CONFIGS.</summary>
    public static NodeConfiguration? From(DescribeFindingsResponse response) => response.Settings is [] ? null : new(
        response.Settings.ToArray(
            static each => new PropertySetting(each.Name, each.Value, (PropertySource)each.Source) { IsKnown = each.IsKnown }));

    /// <summary>The names of one setting, such as log.retention.ms, minutes and hours. An earlier one wins, whatever its source.</summary>
    public static IReadOnlyList<BrokerSynonym> SynonymsOf(string name) =>
        TopicPropertyOf(name)?.BrokerSynonyms ?? [new BrokerSynonym(name)];

    /// <summary>The topic property for which this one is the default.</summary>
    public static ConfigDefinition? TopicPropertyOf(string name) =>
        ConfigDefinitions.Topic.Definitions.FirstOrDefault(topic => topic.BrokerSynonyms.Any(synonym => synonym.Name == name));

    public static string MainName(string name) => SynonymsOf(name)[0].Name;

    /// <summary>The shared properties in which brokers differ.</summary>
    /// <param name="brokers">By node id.</param>
    /// <param name="joining">As for <see cref="PropertyDifference.Among"/>.</param>
    public static PropertyDifference[] Compare(IReadOnlyDictionary<int, NodeConfiguration> brokers, int? joining = null)
    {
        string[] names = [.. brokers.Values.SelectMany(static each => each.SharedNames).Distinct().Order(StringComparer.Ordinal)];
        return PropertyDifference.Among(
            brokers.ToDictionary(static each => each.Key, each => names.ToDictionary(static name => name, each.Value.Compared)), joining);
    }

    /// <summary>The setting that is in force for a property or one of its synonyms.</summary>
    public PropertySetting Find(string name) => SynonymsOf(name)
        .Select(synonym => settings.Where(each => each.Name == synonym.Name).MaxBy(static each => each.Source) ?? DefaultOf(synonym.Name))
        .FirstOrDefault(static each => each is not null) ?? new(name, "", PropertySource.Default);

    /// <summary>The value in force, in the unit of the main name, however it was written. Null if it is withheld.</summary>
    public string? ValueOf(string name)
    {
        PropertySetting found = Find(name);
        if (found.Value is null) return null;
        string text = SynonymsOf(name).First(synonym => synonym.Name == found.Name).Convert(ConfigText.Trim(found.Value));
        string main = MainName(name);
        ConfigDefinition definition = PropertyCatalog.DefinitionOf(main);
        if (text == "" && definition is AddedProperty) text = definition.Default ?? "";
        if (main == StaticSecurity.SuperUsers || AclGroupProperties.IsList(main)) return SharedProperties.Sorted(text, ';');
        if (main == "log.cleanup.policy") return SharedProperties.Sorted(text, ',');
        if (main == LogDefinitions.LogRetentionMs.Name && text.StartsWith('-')) return "-1";
        if (bool.TryParse(text, out bool flag)) return ConfigText.Print(flag);
        return definition.Read(text, out object? value) is null ? ConfigText.Print(value) : text;
    }

    /// <summary>What brokers should agree on.</summary>
    public string Compared(string name)
    {
        bool isSwitch = PropertyCatalog.DefinitionOf(name).Scope is PropertyScope.Address or PropertyScope.File;
        return ValueOf(name) is { } value && (value == "" || !isSwitch) ? value : IsSet;
    }

    private static PropertySetting? DefaultOf(string name) =>
        PropertyCatalog.DefinitionOf(name).Default is { } value ? new(name, value, PropertySource.Default) : null;
}
