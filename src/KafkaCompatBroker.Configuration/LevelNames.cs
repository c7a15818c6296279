using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Configuration;

/// <summary>Levels as Kafka's logs and their configuration call them.</summary>
public static class LevelNames
{
    // In the order of LogLevel.
    private static readonly string[] Names = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"];

    public static string Of(LogLevel level) => Names[(int)level];

    /// <summary>Null when the text, in any case, names none.</summary>
    public static LogLevel? Parse(string name) =>
        Array.IndexOf(Names, name.ToUpperInvariant()) is >= 0 and var index ? (LogLevel)index : null;
}
