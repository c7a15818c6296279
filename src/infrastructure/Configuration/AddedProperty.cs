using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// A property of a node that Apache Kafka does not have, and that is read at the start. The reference in the manual is generated from
/// these. Among Kafka's types it is a string or a password, and only its own parser validates it.
/// </summary>
public abstract record AddedProperty : ConfigDefinition
{
    /// <param name="meaning">In Markdown, for the reference.</param>
    protected AddedProperty(string name, string meaning)
        : base(name, ConfigType.String, null, ConfigImportance.Low, ConfigUpdateMode.ReadOnly, null) => Meaning = meaning;

    /// <summary>What the reference says after the default, or in its place.</summary>
    public string? DefaultNote { get; init; }

    public sealed override string ToString() => Name;
}

/// <inheritdoc cref="AddedProperty"/>
public sealed record AddedProperty<T> : AddedProperty
{
    private readonly Func<string, T> _parse;

    /// <param name="parse">Converts a value, or throws a <see cref="FormatException"/> that says what is expected.</param>
    public AddedProperty(string name, Func<string, T> parse, string meaning) : base(name, meaning) => _parse = parse;

    /// <summary>The value, or the default if it is missing or blank. Without a default, the type should be nullable.</summary>
    /// <exception cref="BrokerConfigException">The value is invalid.</exception>
    public T Read(IReadOnlyDictionary<string, string> properties)
    {
        string? text = properties.GetValueOrDefault(Name)?.Trim() is { Length: > 0 } given ? given : Default;
        try
        {
            return text is null ? default! : _parse(text);
        }
        catch (Exception cause) when (cause is FormatException or ArgumentException or NotSupportedException)
        {
            throw new BrokerConfigException(IsSensitive ? $"{Name}: {cause.Message}" : $"{Name}={text}: {cause.Message}", Name);
        }
    }
}

/// <summary>Parsers for the values of added properties.</summary>
public static class PropertyValues
{
    public static FormatException Expected(string what) => new($"expected {what}.");

    public static bool Flag(string text) => bool.TryParse(text, out bool isOn) ? isOn : throw Expected("true or false");

    public static long Number(string text, long least, long most = long.MaxValue) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long number) && number >= least && number <= most
            ? number
            : throw Expected(most == long.MaxValue ? $"a number of at least {least}" : $"a number from {least} to {most}");

    /// <summary>The member of an enumeration that has this name, in any case.</summary>
    public static T Choice<T>(string text)
        where T : struct, Enum
    {
        string[] names = Enum.GetNames<T>();
        if (names.Contains(text, StringComparer.OrdinalIgnoreCase)) return Enum.Parse<T>(text, ignoreCase: true);
        throw Expected($"{string.Join(", ", names[..^1])} or {names[^1]}".ToLowerInvariant());
    }

    /// <summary>Whether a value is the first of two words.</summary>
    public static bool IsFirst(string text, string first, string second) =>
        text.Equals(first, StringComparison.OrdinalIgnoreCase)
        || (text.Equals(second, StringComparison.OrdinalIgnoreCase) ? false : throw Expected($"{first} or {second}"));

    public static string[] Items(string text) => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
