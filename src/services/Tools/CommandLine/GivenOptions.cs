using System.Globalization;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>The options of one command line in their order.</summary>
/// <param name="table">Null for the syntax of <see cref="ArgumentParser"/>, which has other messages and takes the last value.</param>
internal sealed class GivenOptions(OptionTable? table, List<KeyValuePair<string, string?>> given)
{
    /// <summary>All given options. The value is null when the option had none.</summary>
    public IReadOnlyList<KeyValuePair<string, string?>> All => given;

    /// <summary>The words that are neither options nor their values. Apache Kafka's tools ignore them.</summary>
    public IReadOnlyList<string> Operands { get; init; } = [];

    public bool Has(string name) => given.Exists(option => option.Key == name);

    /// <summary>The value of an option that was given once; null when it was not given.</summary>
    /// <exception cref="UsageException">It was given more than once.</exception>
    public string? Value(string name)
    {
        List<KeyValuePair<string, string?>> found = given.FindAll(option => option.Key == name);
        return found.Count > 1 && table is not null
            ? throw Refuse($"Found multiple arguments for option {name}, but you asked for only one") : found.LastOrDefault().Value;
    }

    public IReadOnlyList<string> Values(string name) =>
        given.Where(pair => pair.Key == name && pair.Value is not null).ToArray(static pair => pair.Value!);

    /// <exception cref="UsageException">It was not given.</exception>
    public string Required(string name) => Value(name) ?? throw Missing(name);

    /// <summary>The values of an option, split at commas.</summary>
    public string[] Items(string name) =>
        string.Join(',', Values(name)).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <exception cref="UsageException">Both were given, or neither.</exception>
    public void RequireOne(string name, string other)
    {
        if (Has(name) == Has(other)) throw Refuse($"Exactly one of the following arguments is required: [{name}], [{other}]");
    }

    public UsageException Missing(string name) => Refuse($"Missing required argument \"[{name}]\"");

    public int? Int(string name) => (int?)Whole(name, int.MinValue, int.MaxValue);

    public long? Long(string name) => Whole(name, long.MinValue, long.MaxValue);

    /// <exception cref="UsageException">The value is not above 0.</exception>
    public long? Positive(string name) => Long(name) <= 0 ? throw Refuse($"--{name} should be greater than zero.") : Long(name);

    /// <summary>Returns the one option among these that was given.</summary>
    /// <exception cref="UsageException">None or several were given.</exception>
    public string Action(params string[] names)
    {
        string[] found = [.. names.Where(Has)];
        return found.Length == 1 ? found[0]
            : throw Refuse($"Command must include exactly one action: {string.Join(", ", names.Select(static name => "--" + name))}");
    }

    /// <exception cref="UsageException">One of the other options was given together with this one.</exception>
    public void Exclude(string name, params string[] others)
    {
        if (Has(name) && Array.Find(others, Has) is { } other) throw Refuse($"Option \"[{name}]\" can't be used with option \"[{other}]\"");
    }

    /// <exception cref="UsageException">One of these flags has a value such as false, which would not switch it off.</exception>
    public void RefuseValues(params string[] flags)
    {
        foreach (string flag in flags)
        {
            if (Values(flag).Any(static value => value != "true")) throw Refuse($"Option {flag} takes no argument");
        }
    }

    /// <summary>Creates the exception that rejects this command line.</summary>
    public UsageException Refuse(string message) => new(table, message);

    public UsageException Unreadable(string name) =>
        new(table, $"Cannot parse argument '{Value(name)}' of option {name}") { IsAboutValue = true };

    private long? Whole(string name, long lowest, long highest)
    {
        if (Value(name) is not { } text) return null;
        bool isNumber = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number);
        if (isNumber && number >= lowest && number <= highest) return number;
        if (table is not null) throw Unreadable(name);
        throw Refuse(isNumber ? $"argument --{name}: {text} is out of range"
            : $"argument --{name}: could not convert '{text}' to a number");
    }
}
