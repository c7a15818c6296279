using System.Globalization;

namespace KafkaCompatBroker.Configuration;

/// <summary>A property of a node that Apache Kafka does not have. The reference in the manual is generated from these.</summary>
public abstract class AddedProperty(string name, string meaning)
{
    public string Name => name;

    /// <summary>In Markdown, for the reference.</summary>
    public string Meaning => meaning;

    /// <summary>The value that applies when the property is not set, as one would write it; null if there is none.</summary>
    public string? Default { get; init; }

    /// <summary>What the reference says after the default, or in its place.</summary>
    public string? DefaultNote { get; init; }

    /// <summary>Whether the value may contain a password, so that no message repeats it.</summary>
    public bool IsSensitive { get; init; }

    public override string ToString() => name;
}

/// <inheritdoc cref="AddedProperty"/>
/// <param name="parse">Converts a value, or throws a <see cref="FormatException"/> that says what is expected.</param>
/// <param name="meaning">For the reference.</param>
public sealed class AddedProperty<T>(string name, Func<string, T> parse, string meaning) : AddedProperty(name, meaning)
{
    /// <summary>The value, or the default if it is missing or blank. Without a default, the type should be nullable.</summary>
    /// <exception cref="BrokerConfigException">The value is invalid.</exception>
    public T Read(IReadOnlyDictionary<string, string> properties)
    {
        string? text = properties.GetValueOrDefault(Name)?.Trim() is { Length: > 0 } given ? given : Default;
        try
        {
            return text is null ? default! : parse(text);
        }
        catch (Exception cause) when (cause is FormatException or ArgumentException or NotSupportedException)
        {
            throw new BrokerConfigException(IsSensitive ? $"{Name}: {cause.Message}" : $"{Name}={text}: {cause.Message}");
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
