using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Counts the events that a broker logs, and forwards them. A broker that goes idle without requests logs the same event a few times; one
/// with a lane in an endless loop soon logs it thousands of times.
/// </summary>
public sealed class EventCounts(ILoggerFactory inner, string nodeId) : ILoggerFactory
{
    private const int LinesMax = 2_000;

    private readonly ConcurrentDictionary<(string Category, EventId Event), int> _counts = new();
    private readonly Action<string>? _forFailure = NodeLogFramework.CurrentWriter;

    public ILogger CreateLogger(string categoryName) => new CountingLogger(this, categoryName, inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    /// <exception cref="InvalidOperationException">Some event was logged so often that it indicates an endless loop.</exception>
    public void ThrowIfEndless()
    {
        foreach (((string category, EventId id), int count) in _counts)
        {
            if (count > LinesMax)
            {
                throw new InvalidOperationException($"{category} logged {id.Name} {count} times: something does not come to rest.");
            }
        }
    }

    public void Dispose()
    {
    }

    private void KeepForFailure(string line) => _forFailure?.Invoke($"{DateTime.UtcNow:HH:mm:ss.fff} node {nodeId} {line}");

    private sealed class CountingLogger(EventCounts counts, string category, ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information || inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            counts._counts.AddOrUpdate((category, eventId), 1, static (_, count) => count + 1);
            if (logLevel >= LogLevel.Information) counts.KeepForFailure($"{logLevel} {formatter(state, exception)} {exception}");
            if (inner.IsEnabled(logLevel)) inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
