using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Setup;

/// <summary>Reports the properties that no node reads, each with the name that was probably meant.</summary>
internal static partial class UnknownProperties
{
    /// <exception cref="KafkaBrokerException">A property is unknown, and the options reject such properties.</exception>
    public static void Report(KafkaBrokerOptions options, ILoggerFactory loggers)
    {
        string[] problems =
        [
            .. options.Properties.Keys.Where(static name => !PropertyCatalog.IsOfEveryNode(name))
                .Select(static name => $"Unknown property '{name}'{Hint(PropertyCatalog.Nearest(name))}"),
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
            if (Spelling.Nearest(name, ConfigDefinitions.Topic.Names) is { } nearest)
            {
                throw new KafkaBrokerException($"Topic {topic.Name}: Unknown topic config name: {name}{Hint(nearest)}");
            }
        }
    }

    private static string Hint(string? nearest) => nearest is null ? "." : $"; did you mean '{nearest}'?";

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Problem} It is ignored.")]
    private static partial void LogIgnored(ILogger logger, string problem);
}
