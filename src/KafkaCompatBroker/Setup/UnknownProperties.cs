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
        foreach (string problem in problems)
        {
            if (options.LoggerFactory is null) WriteIgnored(problem);
            else LogIgnored(logger, problem);
        }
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

    // The only line that a broker without a logger writes: a test with a mistyped property could pass for the wrong reason.
    private static void WriteIgnored(string problem)
    {
        try
        {
            Console.Error.WriteLine($"KafkaCompatBroker: {problem} It is ignored.");
        }
        catch (Exception cause) when (cause is IOException or InvalidOperationException)
        {
            // The host has redirected standard error to a writer that is closed, such as that of an earlier test.
        }
    }

    private static string Hint(string? nearest) => nearest is null ? "." : $"; did you mean '{nearest}'?";

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Problem} It is ignored.")]
    private static partial void LogIgnored(ILogger logger, string problem);
}
