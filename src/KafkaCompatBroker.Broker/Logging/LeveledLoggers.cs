using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Logging;

/// <summary>
/// Loggers of another factory that hold back what is below the level of their Kafka name, and what repeats itself without end. Disposing it
/// leaves that factory alone.
/// </summary>
internal sealed class LeveledLoggers(ILoggerFactory inner, LoggerLevels levels, TimeProvider time) : ILoggerFactory
{
    private readonly ConcurrentDictionary<string, LeveledLogger> _loggers = new(StringComparer.Ordinal);

    public ILogger CreateLogger(string categoryName) => _loggers.GetOrAdd(
        categoryName, name => new LeveledLogger(inner.CreateLogger(name), KafkaLoggers.NameOf(name), levels, new EventBudget(time)));

    /// <summary>How much each logger has had to say, lines that were left out included.</summary>
    public IEnumerable<(string Logger, long Warnings, long Errors)> CountEvents() => _loggers.Values.Select(static one => one.Counts);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }

    private sealed class LeveledLogger(ILogger inner, string name, LoggerLevels levels, EventBudget budget) : ILogger
    {
        // The version in the upper half, the level in the lower: one value, so that both are always of one moment.
        private long _known = Pack(-1, LogLevel.None);
        private long _warnings;
        private long _errors;

        public (string, long, long) Counts => (name, Interlocked.Read(ref _warnings), Interlocked.Read(ref _errors));

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel >= Lowest() && inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel >= LogLevel.Warning) Interlocked.Increment(ref logLevel == LogLevel.Warning ? ref _warnings : ref _errors);
            // Who asks for details wants all of them.
            long leftOut = 0;
            if (!IsEnabled(logLevel) || (logLevel >= LogLevel.Information && !budget.TryTake(eventId.Id, out leftOut))) return;
            if (leftOut > 0) BrokerLog.LinesLeftOut(inner, leftOut);
            inner.Log(logLevel, eventId, state, exception, formatter);
        }

        private LogLevel Lowest()
        {
            int version = levels.Version;
            long known = Volatile.Read(ref _known);
            if (known >> 32 == version) return (LogLevel)(int)known;
            LogLevel level = levels.LevelOf(name);
            Volatile.Write(ref _known, Pack(version, level));
            return level;
        }

        private static long Pack(int version, LogLevel level) => ((long)version << 32) | (uint)level;
    }
}
