using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.WebConsole;

/// <summary>Loggers of another factory that remember their last warnings and errors. Disposing it leaves that factory alone.</summary>
internal sealed class RecentWarnings(ILoggerFactory inner, TimeProvider time) : ILoggerFactory
{
    private const int LinesMax = 20;
    private const int LineLengthMax = 1_000;

    private readonly ConcurrentQueue<Line> _lines = new();

    /// <summary>The newest first.</summary>
    public IEnumerable<Line> Lines => _lines.Reverse();

    public ILogger CreateLogger(string categoryName) => new RememberingLogger(inner.CreateLogger(categoryName), this);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }

    private void Remember(LogLevel level, string text)
    {
        _lines.Enqueue(new(time.GetUtcNow().ToUnixTimeMilliseconds(), level, text[..Math.Min(text.Length, LineLengthMax)]));
        if (_lines.Count > LinesMax) _lines.TryDequeue(out _);
    }

    public sealed record Line(long AtMs, LogLevel Level, string Text);

    private sealed class RememberingLogger(ILogger inner, RecentWarnings warnings) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel >= LogLevel.Warning)
            {
                warnings.Remember(logLevel, formatter(state, exception) + (exception is null ? "" : $": {exception.Message}"));
            }

            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
