using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>
/// The levels in the file that configured Apache Kafka's log: YAML in blocks, or properties of log4j 1 or 2. Appenders and layouts are
/// left aside, and so is a file that cannot be read: that never kept Kafka from starting.
/// </summary>
/// <param name="javaOptions">Name the file, and give values to ${sys:NAME} in it.</param>
/// <param name="variable">Gives values to ${env:NAME}.</param>
internal sealed class Log4jFile(string javaOptions, Func<string, string?> variable)
{
    private const string OldLogger = "log4j.logger.";

    private readonly Dictionary<string, string> _own = [];

    /// <summary>Each as LOGGER=LEVEL; what stands for the level need not be one.</summary>
    public IEnumerable<string> ReadLevels()
    {
        var named = Option("log4j2.configurationFile") ?? Option("log4j.configurationFile") ?? Option("log4j.configuration") ?? "";
        return named.Split(',', StringSplitOptions.RemoveEmptyEntries).SelectMany(Read)
            .Select(one => $"{one.Logger}={Resolve(one.Level).Split(',')[0]}");
    }

    private string? Option(string name) => JavaOptions.Find(javaOptions, name);

    private List<(string Logger, string Level)> Read(string location)
    {
        var path = location.StartsWith("file:", StringComparison.Ordinal) ? Uri.UnescapeDataString(location["file:".Length..]) : location;
        try
        {
            return Path.GetExtension(path) is ".yaml" or ".yml"
                ? OfYaml(File.ReadAllLines(path)) : OfProperties(JavaProperties.ReadFile(path));
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or FormatException or ArgumentException)
        {
            return [];
        }
    }

    private List<(string, string)> OfProperties(Dictionary<string, string> all)
    {
        List<(string, string)> levels = [];
        foreach (var (key, value) in all)
        {
            _own[key.StartsWith("property.", StringComparison.Ordinal) ? key["property.".Length..] : key] = value;
            var logger = key.Split('.') switch
            {
                ["log4j", "rootLogger" or "rootCategory"] or ["rootLogger"] or ["rootLogger", "level"] => KafkaLoggers.Root,
                ["log4j", "logger", _, ..] => key[OldLogger.Length..],
                ["logger", var id, .. [] or ["level"]] => all.GetValueOrDefault($"logger.{id}.name"),
                _ => null,
            };
            if (logger is not null) levels.Add((logger, value));
        }

        return levels;
    }

    private List<(string, string)> OfYaml(string[] lines)
    {
        List<(string, string)> levels = [];
        foreach (var (_, kind, values) in Mappings(lines))
        {
            var name = kind is "root" or "asyncroot" ? KafkaLoggers.Root : values.GetValueOrDefault("name", "");
            if (kind is "property") _own[name] = values.GetValueOrDefault("value", "");
            if (kind is "root" or "asyncroot" or "logger" or "asynclogger") levels.Add((name, values.GetValueOrDefault("level", "")));
        }

        return levels;
    }

    private static List<Mapping> Mappings(string[] lines)
    {
        List<Mapping> all = [new(-1, "", [])];
        var open = new Stack<Mapping>(all);
        foreach (var line in lines)
        {
            var entry = line.TrimStart(' ', '-');
            if (entry.StartsWith('#') || entry.Split(" #")[0].Split(':', 2, StringSplitOptions.TrimEntries) is not [var key, var value])
                continue;
            var column = line.Length - entry.Length;
            while (open.Peek().Column >= column) open.Pop();
            if (line.AsSpan(0, column).Contains('-')) Begin(open.Pop() with { Values = [] });
            if (value.Length == 0) Begin(new(column, key.ToLowerInvariant(), []));
            else open.Peek().Values[key.ToLowerInvariant()] = value.Trim('"', '\'');
        }

        return all;

        void Begin(Mapping mapping)
        {
            all.Add(mapping);
            open.Push(mapping);
        }
    }

    private string Resolve(string text)
    {
        if (text.Split('}')[0] is not ['$', '{', .. var lookUp]) return text;
        var halves = lookUp.Split(":-", 2);
        var name = halves[0].Split(':')[^1];
        return (lookUp.StartsWith("env:", StringComparison.Ordinal) ? variable(name) : Option(name))
            ?? _own.GetValueOrDefault(name) ?? halves.ElementAtOrDefault(1) ?? "";
    }

    /// <summary>The plain values under a key, or of one item of the list under it.</summary>
    private sealed record Mapping(int Column, string Key, Dictionary<string, string> Values);
}
