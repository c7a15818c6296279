using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Configuration;

/// <summary>The names of log levels in Kafka's logs and logging configuration.</summary>
public static class LevelNames
{
    // In the order of LogLevel.
    private static readonly string[] Names = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"];

    public static string Of(LogLevel level) => Names[(int)level];

    /// <summary>Parses a level, ignoring case; null if the name is unknown.</summary>
    public static LogLevel? Parse(string name) =>
        Array.IndexOf(Names, name.ToUpperInvariant()) is >= 0 and var index ? (LogLevel)index : null;
}
