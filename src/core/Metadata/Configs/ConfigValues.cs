namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>
/// Effective values of a resource, parsed once, with typed look-ups. Values that do not parse count as not set.
/// </summary>
public sealed class ConfigValues
{
    private readonly Dictionary<string, object?> _values;
    private readonly ConfigValues? _weaker;

    internal ConfigValues(Dictionary<string, object?> values, ConfigValues? weaker = null)
    {
        _values = values;
        _weaker = weaker;
    }

    /// <exception cref="InvalidOperationException">The property belongs to another kind of resource, or lacks a required value.</exception>
    public T Get<T>(ConfigDefinition<T> property) => Require<T>(property.Name);

    /// <summary>The value of a list; empty when it is not set.</summary>
    public IReadOnlyList<string> Get(ConfigDefinition<IReadOnlyList<string>> property) => Items(property);

    /// <summary>The items of a property, whether Kafka defines it as a list or as a string with commas.</summary>
    public IReadOnlyList<string> Items(ConfigDefinition property) => Find(property.Name) switch
    {
        string[] items => items,
        string text => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
        _ => [],
    };

    /// <summary>The value as DescribeConfigs prints it, or null.</summary>
    public string? Printed(string name) => ConfigText.Print(Find(name));

    // For rules that go through tables of names.
    internal int Int(string name) => Require<int>(name);

    internal long Long(string name) => Require<long>(name);

    private object? Find(string name) => _values.TryGetValue(name, out object? value) ? value : _weaker?.Find(name);

    private T Require<T>(string name) => Find(name) switch
    {
        T value => value,
        null when default(T) is null => default!,
        _ => throw new InvalidOperationException($"Property '{name}' has no {typeof(T).Name} value."),
    };
}
