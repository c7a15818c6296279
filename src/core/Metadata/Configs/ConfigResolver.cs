using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>
/// Finds the effective values of a broker, its topics and groups: topic (or group) over dynamic broker over dynamic
/// cluster default over properties file over built-in default. Apache Kafka or an earlier release may have stored a value that cannot be
/// applied. It is described as stored, but the next source is used. Immutable.
/// </summary>
public sealed class ConfigResolver
{
    private const string ListenerPrefix = "listener.name.";
    private readonly IReadOnlyDictionary<string, string> _static;
    private ConfigValues? _staticValues;

    /// <param name="staticConfigs">The properties file as read; unknown names are allowed.</param>
    public ConfigResolver(IReadOnlyDictionary<string, string> staticConfigs) =>
        _static = WithBothIds(staticConfigs.ToDictionary(pair => pair.Key, pair => ConfigText.Trim(pair.Value), StringComparer.Ordinal));

    /// <summary>The properties file, with its values trimmed.</summary>
    public IReadOnlyDictionary<string, string> StaticConfigs => _static;

    /// <summary>kafkastore.topic, which is not among <see cref="StaticConfigs"/> because no tool of Apache Kafka knows it.</summary>
    public string? RegistryTopic { get; init; }

    /// <summary>Every property of a broker with its value, source and synonyms.</summary>
    public IReadOnlyList<EffectiveConfig> DescribeBroker(DynamicBrokerConfigs dynamic)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        foreach (ConfigDefinition definition in ConfigDefinitions.Broker.Definitions)
        {
            if (!definition.IsInternal) names.Add(definition.Name);
        }

        foreach (string name in _static.Keys.Concat(dynamic.OfCluster.Keys).Concat(dynamic.OfBroker.Keys)) names.Add(name);
        return names.ToArray(name => DescribeBrokerProperty(name, dynamic, _ => true, BrokerValue(name, dynamic)));
    }

    /// <summary>The properties that are set for all brokers.</summary>
    public IReadOnlyList<EffectiveConfig> DescribeClusterDefault(DynamicBrokerConfigs dynamic) =>
        dynamic.OfCluster.OrderBy(static pair => pair.Key, StringComparer.Ordinal).ToArray(pair =>
            DescribeBrokerProperty(pair.Key, dynamic, static synonym => synonym.Source == ConfigSource.DynamicDefaultBroker, pair.Value));

    /// <summary>
    /// Every property that can be set for all brokers, with the value that it has on this one without a setting of its own.
    /// </summary>
    public IReadOnlyList<EffectiveConfig> DescribeClusterWide(IReadOnlyDictionary<string, string> clusterDefaults)
    {
        DynamicBrokerConfigs dynamic = DynamicBrokerConfigs.None with { OfCluster = clusterDefaults };
        return ConfigDefinitions.Broker.Definitions.Concat(OwnSettings.WithFixedNames)
            .Where(static definition => definition is { UpdateMode: ConfigUpdateMode.ClusterWide, IsInternal: false })
            .Select(static definition => definition.Name).Union(clusterDefaults.Keys).Union(_static.Keys.Where(OwnSettings.Has))
            .ToArray(name =>
                DescribeBrokerProperty(name, dynamic, static _ => true, BrokerValue(name, dynamic) ?? OwnSettings.Find(name)?.Default));
    }

    /// <summary>Every property of a topic with its value, source and synonyms.</summary>
    public IReadOnlyList<EffectiveConfig> DescribeTopic(IReadOnlyDictionary<string, string> topicConfigs, DynamicBrokerConfigs dynamic)
    {
        var described = new List<EffectiveConfig>();
        foreach (ConfigDefinition definition in ConfigDefinitions.Topic.Definitions)
        {
            bool isSet = topicConfigs.TryGetValue(definition.Name, out string? own);
            if (definition.IsInternal && !isSet) continue;
            string? value = Canonical(definition, isSet ? own : InheritedTopicValue(definition, dynamic));
            var synonyms = new List<ConfigSynonym>();
            if (isSet) synonyms.Add(new ConfigSynonym(definition.Name, value, ConfigSource.DynamicTopic));
            if (definition.BrokerSynonyms.Count > 0) synonyms.AddRange(BrokerSynonyms(definition.BrokerSynonyms[0].Name, dynamic));
            described.Add(Entry(definition, value, synonyms, isReadOnly: false));
        }

        return described;
    }

    /// <summary>Every property of a group; the broker's property of the same meaning is its default.</summary>
    public IReadOnlyList<EffectiveConfig> DescribeGroup(IReadOnlyDictionary<string, string> groupConfigs, DynamicBrokerConfigs dynamic)
    {
        var described = new List<EffectiveConfig>();
        foreach (ConfigDefinition definition in ConfigDefinitions.Group.Definitions)
        {
            bool isSet = groupConfigs.TryGetValue(definition.Name, out string? own);
            if (definition.IsInternal && !isSet) continue;
            string? inherited = InheritedTopicValue(definition, dynamic);
            var synonyms = new List<ConfigSynonym>();
            if (isSet) synonyms.Add(new ConfigSynonym(definition.Name, Canonical(definition, own), ConfigSource.Group));
            if (definition.BrokerSynonyms.Count > 0)
            {
                synonyms.AddRange(BrokerSynonyms(definition.BrokerSynonyms[0].Name, dynamic));
            }
            else if (definition.Default is not null)
            {
                synonyms.Add(new ConfigSynonym(definition.Name, definition.Default, ConfigSource.Default));
            }

            described.Add(Entry(definition, Canonical(definition, isSet ? own : inherited), synonyms, isReadOnly: false));
        }

        return described;
    }

    /// <summary>Every property of a client metrics subscription.</summary>
    public static IReadOnlyList<EffectiveConfig> DescribeClientMetrics(IReadOnlyDictionary<string, string> configs)
    {
        var described = new List<EffectiveConfig>();
        foreach (ConfigDefinition definition in ConfigDefinitions.ClientMetrics.Definitions)
        {
            bool isSet = configs.TryGetValue(definition.Name, out string? own);
            string? value = Canonical(definition, isSet ? own : definition.Default);
            ConfigSynonym[] synonyms = isSet ? [new ConfigSynonym(definition.Name, value, ConfigSource.ClientMetrics)] : [];
            described.Add(Entry(definition, value, synonyms, isReadOnly: false));
        }

        return described;
    }

    /// <summary>The configs for a CreateTopics v5+ response (KIP-525): values as they were given, and sources without synonyms.</summary>
    public IReadOnlyList<EffectiveConfig> CreatedTopicConfigs(
        IReadOnlyDictionary<string, string> topicConfigs, DynamicBrokerConfigs dynamic)
    {
        var described = new List<EffectiveConfig>();
        foreach (ConfigDefinition definition in ConfigDefinitions.Topic.Definitions)
        {
            bool isSet = topicConfigs.TryGetValue(definition.Name, out string? own);
            if (definition.IsInternal && !isSet) continue;
            (string? value, ConfigSource source) = isSet ? (own, ConfigSource.DynamicTopic) : StrongestTopicDefault(definition, dynamic);
            described.Add(
                new EffectiveConfig(definition.Name, definition.IsSensitive ? null : value, definition.Type, source, false, [], ""));
        }

        return described;
    }

    /// <summary>The broker's values for its own use.</summary>
    public ConfigValues BrokerValues(DynamicBrokerConfigs dynamic)
    {
        // Hundreds of properties, of which a few are ever set while it runs.
        _staticValues ??= Values(
            ConfigDefinitions.Broker.Definitions, definition => BrokerValue(definition.Name, DynamicBrokerConfigs.None));
        ConfigDefinition[] set =
            [.. dynamic.OfBroker.Keys.Concat(dynamic.OfCluster.Keys).Select(ConfigDefinitions.Broker.Find).OfType<ConfigDefinition>()];
        return set.Length == 0 ? _staticValues : Values(set, definition => UsableValue(definition.Name, dynamic), _staticValues);
    }

    /// <summary>A topic's values: what its logs and partitions act on.</summary>
    public ConfigValues TopicValues(IReadOnlyDictionary<string, string> topicConfigs, DynamicBrokerConfigs dynamic)
    {
        ConfigValues values = ResourceValues(ConfigDefinitions.Topic, topicConfigs, dynamic);
        return Array.Exists(RetentionInDoubt.Causes, IsSkipped) ? RetentionInDoubt.KeepEverything(values) : values;

        bool IsSkipped(ConfigDefinition definition) => topicConfigs.TryGetValue(definition.Name, out string? own)
            ? definition.Parse(own, out _) is not null
            : InheritedTopicValue(definition, dynamic, asStored: true) != InheritedTopicValue(definition, dynamic);
    }

    /// <summary>A group's values.</summary>
    public ConfigValues GroupValues(IReadOnlyDictionary<string, string> groupConfigs, DynamicBrokerConfigs dynamic) =>
        ResourceValues(ConfigDefinitions.Group, groupConfigs, dynamic);

    /// <summary>A broker property's text from the source with the highest precedence, or null. It may be invalid.</summary>
    public string? BrokerValue(string name, DynamicBrokerConfigs dynamic) =>
        dynamic.OfBroker.GetValueOrDefault(name) ??
        dynamic.OfCluster.GetValueOrDefault(name) ??
        _static.GetValueOrDefault(name) ??
        ConfigDefinitions.Broker.Find(name)?.Default;

    /// <summary>The same among the values that can be applied.</summary>
    public string? UsableValue(string name, DynamicBrokerConfigs dynamic)
    {
        return In(dynamic.OfBroker, isOneBroker: true) ?? In(dynamic.OfCluster, isOneBroker: false)
            ?? BrokerValue(name, DynamicBrokerConfigs.None);

        string? In(IReadOnlyDictionary<string, string> configs, bool isOneBroker) =>
            configs.TryGetValue(name, out string? text) && BrokerConfigRules.FindUnusable(name, text, isOneBroker) is null ? text : null;
    }

    /// <summary>Whether a broker property has a value of its own, even if that equals the default.</summary>
    public bool IsSet(string name, DynamicBrokerConfigs dynamic) =>
        dynamic.OfBroker.ContainsKey(name) || dynamic.OfCluster.ContainsKey(name) || _static.ContainsKey(name);

    // broker.id is the older name of node.id (KIP-1232): whichever is set stands for both.
    private static Dictionary<string, string> WithBothIds(Dictionary<string, string> configs)
    {
        const string NodeId = "node.id";
        const string BrokerId = "broker.id";
        if (configs.ContainsKey(NodeId) == configs.ContainsKey(BrokerId)) return configs;
        return configs.TryGetValue(NodeId, out string? id)
            ? new Dictionary<string, string>(configs, StringComparer.Ordinal) { [BrokerId] = id }
            : new Dictionary<string, string>(configs, StringComparer.Ordinal) { [NodeId] = configs[BrokerId] };
    }

    private static ConfigValues Values(
        IReadOnlyList<ConfigDefinition> definitions, Func<ConfigDefinition, string?> textOf, ConfigValues? weaker = null)
    {
        var values = new Dictionary<string, object?>(definitions.Count, StringComparer.Ordinal);
        foreach (ConfigDefinition definition in definitions)
        {
            if (definition.Parse(textOf(definition), out object? value) is not null)
            {
                definition.Parse(definition.Default, out value);
            }

            values[definition.Name] = value;
        }

        return new ConfigValues(values, weaker);
    }

    private ConfigValues ResourceValues(ConfigSchema schema, IReadOnlyDictionary<string, string> configs, DynamicBrokerConfigs dynamic) =>
        Values(schema.Definitions, definition =>
            configs.TryGetValue(definition.Name, out string? own) && definition.Parse(own, out _) is null
                ? own : InheritedTopicValue(definition, dynamic));

    private string? InheritedTopicValue(ConfigDefinition definition, DynamicBrokerConfigs dynamic, bool asStored = false)
    {
        foreach (BrokerSynonym synonym in definition.BrokerSynonyms)
        {
            string? value = asStored ? BrokerValue(synonym.Name, dynamic) : UsableValue(synonym.Name, dynamic);
            if (value is not null) return NegativeIsForever(definition, synonym.Convert(value));
        }

        return definition.Default;
    }

    // Kafka reads any negative broker-wide retention time as "keep forever", whose topic value is -1.
    private static string NegativeIsForever(ConfigDefinition definition, string value) =>
        definition.Name == "retention.ms" && long.TryParse(ConfigText.Trim(value), out long ms) && ms < 0 ? "-1" : value;

    private (string? Value, ConfigSource Source) StrongestTopicDefault(ConfigDefinition definition, DynamicBrokerConfigs dynamic)
    {
        foreach ((IReadOnlyDictionary<string, string> values, ConfigSource source) in Layers(dynamic))
        {
            foreach (BrokerSynonym synonym in definition.BrokerSynonyms)
            {
                if (values.TryGetValue(synonym.Name, out string? value)) return (synonym.Convert(value), source);
            }
        }

        return (definition.Default, ConfigSource.Default);
    }

    private IEnumerable<(IReadOnlyDictionary<string, string> Values, ConfigSource Source)> Layers(DynamicBrokerConfigs dynamic)
    {
        yield return (dynamic.OfBroker, ConfigSource.DynamicBroker);
        yield return (dynamic.OfCluster, ConfigSource.DynamicDefaultBroker);
        yield return (_static, ConfigSource.StaticBroker);
    }

    private EffectiveConfig DescribeBrokerProperty(
        string name, DynamicBrokerConfigs dynamic, Predicate<ConfigSynonym> counts, string? value)
    {
        ConfigDefinition definition = DefinitionOf(name);
        List<ConfigSynonym> synonyms = BrokerSynonyms(name, dynamic).FindAll(counts);

        // Kafka calls the properties of a listener read-only, although they can be changed.
        bool isReadOnly = definition.UpdateMode == ConfigUpdateMode.ReadOnly || name.StartsWith(ListenerPrefix, StringComparison.Ordinal);
        return Entry(definition, Canonical(definition, value), synonyms, isReadOnly);
    }

    /// <summary>listener.name.LISTENER.PROPERTY is that of one listener; unknown names belong to plug-ins and stay secret.</summary>
    public static ConfigDefinition DefinitionOf(string name)
    {
        if (ConfigDefinitions.Broker.Find(name) is { } known) return known;
        if (ConfigDefinitions.BrokerQuota.Find(name) is { } quota) return quota;
        if (OwnSettings.Find(name) is { } setting) return setting;
        if (name == MemoryDefinitions.StateBytes.Name) return MemoryDefinitions.StateBytes;
        if (name.StartsWith(ListenerPrefix, StringComparison.Ordinal) &&
            name.IndexOf('.', ListenerPrefix.Length) is int dot && dot > 0)
        {
            string rest = name[(dot + 1)..];
            ConfigDefinition? definition = ConfigDefinitions.Broker.Definitions.FirstOrDefault(candidate =>
                rest == candidate.Name || rest.EndsWith("." + candidate.Name, StringComparison.Ordinal));
            if (definition is not null)
            {
                return definition with { Name = name, Default = null, Synonyms = [definition.Name], Scope = default, IsOfOneNode = false };
            }
        }

        return new ConfigDefinition(name, ConfigType.Unknown, null, ConfigImportance.Low, ConfigUpdateMode.ReadOnly, null);
    }

    private List<ConfigSynonym> BrokerSynonyms(string name, DynamicBrokerConfigs dynamic)
    {
        ConfigDefinition definition = DefinitionOf(name);
        IEnumerable<string> names = definition.Synonyms.Count == 0 ? [name] : definition.Synonyms.Contains(name)
            ? definition.Synonyms : definition.Synonyms.Prepend(name);
        var synonyms = new List<ConfigSynonym>();
        foreach ((IReadOnlyDictionary<string, string> values, ConfigSource source) in Layers(dynamic))
        {
            foreach (string synonym in names)
            {
                if (values.TryGetValue(synonym, out string? value))
                {
                    synonyms.Add(new ConfigSynonym(synonym, definition.IsSensitive ? null : value, source));
                }
            }
        }

        foreach (string synonym in names)
        {
            if (ConfigDefinitions.Broker.Find(synonym)?.Default is { } standard)
            {
                synonyms.Add(new ConfigSynonym(synonym, definition.IsSensitive ? null : standard, ConfigSource.Default));
            }
        }

        // A lower-precedence synonym before the first entry of the property itself is not the source of its value.
        int first = synonyms.FindIndex(synonym => synonym.Name == name);
        return first < 0 ? [] : synonyms[first..];
    }

    private static string? Canonical(ConfigDefinition definition, string? text)
    {
        if (text is null || definition.IsSensitive) return null;
        return definition.Read(text, out object? value) is null ? ConfigText.Print(value) : text;
    }

    private static EffectiveConfig Entry(
        ConfigDefinition definition, string? value, IReadOnlyList<ConfigSynonym> synonyms, bool isReadOnly) =>
        new(definition.Name, definition.IsSensitive ? null : value, definition.Type,
            synonyms.Count == 0 ? ConfigSource.Default : synonyms[0].Source, isReadOnly, synonyms, definition.Documentation);
}
