using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Node;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Setup;

/// <summary>Reports the properties that no node reads, each with the name that was probably meant.</summary>
internal static partial class UnknownProperties
{
    private const string NameCharacters = "abcdefghijklmnopqrstuvwxyz.";

    /// <exception cref="KafkaBrokerException">A property is unknown, and the options reject such properties.</exception>
    public static void Report(KafkaBrokerOptions options, ILoggerFactory loggers)
    {
        string[] problems =
        [
            .. options.Properties.Keys.Where(static name => !NodePropertyNames.Contains(name))
                .Select(static name => $"Unknown property '{name}'{Hint(NearestOfBroker(name))}"),
        ];
        if (problems is []) return;
        if (options.RejectUnknownProperties) throw new KafkaBrokerException(string.Join(' ', problems));
        ILogger logger = loggers.CreateLogger<KafkaBroker>();
        foreach (string problem in problems) LogIgnored(logger, problem);
    }

    /// <summary>The controller always rejects an unknown topic config, but without a suggestion.</summary>
    /// <exception cref="KafkaBrokerException">A config is unknown and resembles a known one.</exception>
    public static void Check(KafkaTopic topic)
    {
        foreach (string name in topic.Properties.Keys.Where(static name => ConfigDefinitions.Topic.Find(name) is null))
        {
            if (Spelling.Nearest(name, NamesOf(ConfigDefinitions.Topic)) is { } nearest)
            {
                throw new KafkaBrokerException($"Topic {topic.Name}: Unknown topic config name: {name}{Hint(nearest)}");
            }
        }
    }

    private static string Hint(string? nearest) => nearest is null ? "." : $"; did you mean '{nearest}'?";

    private static string? NearestOfBroker(string name)
    {
        if (ConfigDefinitions.Topic.Find(name) is { BrokerSynonyms: [var synonym, ..] }) return synonym.Name;
        name = name.ToLowerInvariant();
        // Names with a listener prefix and this product's own names can be tested, but there is no list of them.
        return SingleEdits(name).Prepend(name).FirstOrDefault(NodePropertyNames.Contains)
            ?? Spelling.Nearest(name, NamesOf(ConfigDefinitions.Broker));
    }

    private static IEnumerable<string> NamesOf(ConfigSchema schema) => schema.Definitions.Select(static definition => definition.Name);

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

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Problem} It is ignored.")]
    private static partial void LogIgnored(ILogger logger, string problem);
}
