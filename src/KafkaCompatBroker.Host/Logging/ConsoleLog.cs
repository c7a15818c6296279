using KafkaCompatBroker.Broker.Logging;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host.Logging;

/// <summary>
/// Writes one line per event to standard output, under the name of the matching Kafka logger. Thread-safe; each line is written whole. This
/// is a custom factory because the standard one brings dependency injection and options, which cost more than the rest of startup.
/// </summary>
internal sealed class ConsoleLog(Stream output, TimeProvider time, LogLevel lowest) : ILoggerFactory
{
    private readonly Lock _writing = new();

    /// <summary>Makes the lines JSON, each with this id of the node; null for Kafka's layout.</summary>
    public int? JsonNodeId { get; init; }

    /// <summary>Gets the same lines; null without LOG_DIR.</summary>
    public ServerLogFile? File { get; init; }

    /// <summary>Also receives the events of loggers that are created after it is set; null for none.</summary>
    public ILoggerFactory? Copy { get; set; }

    public ILogger CreateLogger(string categoryName)
    {
        var name = KafkaLoggers.NameOf(categoryName);
        return new NamedLogger(this, name, lowest, Copy?.CreateLogger(name));
    }

    public void AddProvider(ILoggerProvider provider) => throw new InvalidOperationException("Events go to standard output only.");

    public void Dispose() => output.Flush();

    private void Write(LogLine line, object? state)
    {
        var bytes = Format(line, state);
        lock (_writing)
        {
            var problem = File?.Append(bytes);
            try
            {
                output.Write(bytes);
                if (problem is not null) output.Write(Format(new LogLine(LogLevel.Warning, "kafka.Kafka$", default, problem, null), null));
            }
            catch (IOException)
            {
                // The reader of standard output is gone; the node keeps serving.
            }
        }
    }

    private byte[] Format(LogLine line, object? state) => JsonNodeId is { } nodeId
        ? line.ToJson(time.GetUtcNow(), nodeId, state as IEnumerable<KeyValuePair<string, object?>> ?? [])
        : line.ToText(time.GetLocalNow());

    private sealed class NamedLogger(ConsoleLog log, string name, LogLevel lowest, ILogger? copy) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= lowest && logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) Log(new LogLine(logLevel, name, eventId, formatter(state, exception), exception), state);
        }

        private void Log(LogLine line, object? state)
        {
            log.Write(line, state);
            copy?.Log(line.Level, line.Event, state, line.Cause, (_, _) => line.Message);
        }
    }
}
