using KafkaCompatBroker.Metadata.Configs.Texts;

namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>What is known of one property: its type, default and allowed values, how it may be changed, and which nodes share it.</summary>
public record ConfigDefinition(
    string Name,
    ConfigType Type,
    string? Default,
    ConfigImportance Importance,
    ConfigUpdateMode UpdateMode,
    ConfigValidator? Validator)
{
    private static readonly string[] NoSynonyms = [];
    private static readonly BrokerSynonym[] NoBrokerSynonyms = [];

    /// <summary>True when the property has no default: the properties file must set it.</summary>
    public bool IsRequired { get; init; }

    /// <summary>True for properties that Apache Kafka hides from DescribeConfigs unless they are set.</summary>
    public bool IsInternal { get; init; }

    /// <summary>True when the value must never leave the broker.</summary>
    public bool IsSensitive => Type is ConfigType.Password or ConfigType.Unknown;

    public PropertyScope Scope { get; init; }

    /// <summary>Whether brokers may disagree on it. Each machine has its own keystores and truststores, also those of plug-ins.</summary>
    public bool MayDiffer => Scope is PropertyScope.Identity or PropertyScope.Local or PropertyScope.Quorum
        || Name.EndsWith("store.location", StringComparison.Ordinal);

    /// <summary>Whether one value for several nodes of a machine would break their cluster, or make them write to the same files.</summary>
    public bool IsOfOneNode { get; init; }

    /// <summary>
    /// Whether a broker joins only with the value of the others, because it decides retention, durability or access. For a property of
    /// topics, that is the broker's default.
    /// </summary>
    public bool MustMatch { get; init; }

    /// <summary>Broker properties that mean the same, in order of precedence; empty when there are none.</summary>
    public IReadOnlyList<string> Synonyms { get; init; } = NoSynonyms;

    /// <summary>Broker properties that give the default of a topic or group property, in order of precedence.</summary>
    public IReadOnlyList<BrokerSynonym> BrokerSynonyms { get; init; } = NoBrokerSynonyms;

    /// <summary>What a setting that Apache Kafka does not have means.</summary>
    public string? Meaning { get; init; }

    /// <summary>The documentation for DescribeConfigs with includeDocumentation; only the type for an unknown property.</summary>
    public string Documentation => Meaning ?? PropertyTexts.Find(this) ?? $"{Name}: {Type.ToString().ToLowerInvariant()}.";

    /// <summary>Parses and checks a value as Apache Kafka does (surrounding blanks are ignored).</summary>
    /// <returns>Null when the text is good, else the reason in one line (for INVALID_CONFIG or INVALID_REQUEST).</returns>
    public string? Parse(string? text, out object? value)
    {
        return Read(text, out value) ?? Validator?.Check(this, value);
    }

    /// <summary>Parses a value and checks only its type. Duplicate list items are dropped where Apache Kafka drops them.</summary>
    /// <returns>Null when the text is of the type, else the reason in one line.</returns>
    public string? Read(string? text, out object? value)
    {
        value = null;
        if (text is not null && ConfigText.TryParse(Type, text, out value) is { } reason) return Invalid(text, reason);
        if (value is string[] list && Validator is { DropsRepeats: true }) value = list.Distinct(StringComparer.Ordinal).ToArray();
        return null;
    }

    /// <summary>The error message for an invalid value, naming the value, the property and the reason.</summary>
    public string Invalid(string? value, string reason) => $"Invalid value {value ?? "null"} for configuration {Name}: {reason}";
}

/// <summary>A property that the code reads, with the type of its value. The type is nullable if the property may be unset.</summary>
public sealed record ConfigDefinition<T> : ConfigDefinition
{
    public ConfigDefinition(string name, string? standard, ConfigImportance importance, ConfigUpdateMode mode, ConfigValidator? validator)
        : base(name, TypeOfValue(), standard, importance, mode, validator)
    {
    }

    private static ConfigType TypeOfValue()
    {
        if (typeof(T) == typeof(bool)) return ConfigType.Boolean;
        if (typeof(T) == typeof(short)) return ConfigType.Short;
        if (typeof(T) == typeof(int) || typeof(T) == typeof(int?)) return ConfigType.Int;
        if (typeof(T) == typeof(long) || typeof(T) == typeof(long?)) return ConfigType.Long;
        if (typeof(T) == typeof(double)) return ConfigType.Double;
        return typeof(T) == typeof(string) ? ConfigType.String : ConfigType.List;
    }
}
