using System.Collections.Concurrent;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Logging;

/// <summary>
/// Wraps another factory's loggers: drops events below the level set for the logger's Kafka name, and rate-limits repeated events.
/// Disposing it does not dispose the inner factory.
/// </summary>
internal sealed class LeveledLoggers(ILoggerFactory inner, LoggerLevels levels, TimeProvider time) : ILoggerFactory
{
    private readonly ConcurrentDictionary<string, LeveledLogger> _loggers = new(StringComparer.Ordinal);

    public ILogger CreateLogger(string categoryName) => _loggers.GetOrAdd(
        categoryName, name => new LeveledLogger(inner.CreateLogger(name), KafkaLoggers.NameOf(name), levels, time));

    /// <summary>The warning and error counts of each logger, including suppressed lines.</summary>
    public IEnumerable<(string Logger, long Warnings, long Errors)> CountEvents() => _loggers.Values.Select(static logger => logger.Counts);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }

    private sealed class LeveledLogger(ILogger inner, string name, LoggerLevels levels, TimeProvider time) : ILogger
    {
        // For each event: thousands of lines at once, as when many partitions change, and then a few a second.
        private readonly ConcurrentDictionary<int, LogBudget> _budgets = new();

        // The version in the upper 32 bits and the level in the lower, so that both are read atomically.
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
            // Debug and trace events are not rate-limited: an operator who enables them wants all of them.
            long leftOut = 0;
            if (!IsEnabled(logLevel)) return;
            if (logLevel >= LogLevel.Information && !BudgetOf(eventId).TryPass(time.MonotonicMs(), out leftOut)) return;
            if (leftOut > 0) BrokerLog.LinesLeftOut(inner, leftOut);
            inner.Log(logLevel, eventId, state, exception, formatter);
        }

        private LogBudget BudgetOf(EventId eventId) => _budgets.GetOrAdd(eventId.Id, static _ => new(10_000, linesPerSecond: 10));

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
