using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.WebConsole;

/// <summary>Loggers of another factory that remember their last warnings and errors. Disposing it leaves that factory alone.</summary>
internal sealed class RecentWarnings(ILoggerFactory inner, TimeProvider time) : ILoggerFactory
{
    private const int LinesMax = 20;
    private const int LineLengthMax = 1_000;

    private readonly Lock _lock = new();
    private readonly List<(string Kind, Line Line)> _lines = [];

    /// <summary>The newest first.</summary>
    public IEnumerable<Line> Lines
    {
        get
        {
            lock (_lock) return _lines.ToArray(static entry => entry.Line);
        }
    }

    public ILogger CreateLogger(string categoryName) => new RememberingLogger(inner.CreateLogger(categoryName), this);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }

    private void Remember(LogLevel level, string text)
    {
        text = text[..Math.Min(text.Length, LineLengthMax)];

        // A client that retries causes the same line with another port and another connection id each time.
        string kind = string.Concat(text.Where(static letter => !char.IsAsciiDigit(letter)));
        lock (_lock)
        {
            int at = _lines.FindIndex(entry => entry.Kind == kind);
            long count = at < 0 ? 1 : _lines[at].Line.Count + 1;
            if (at >= 0 || _lines.Count == LinesMax) _lines.RemoveAt(at >= 0 ? at : LinesMax - 1);
            _lines.Insert(0, (kind, new(time.GetUtcNow().ToUnixTimeMilliseconds(), level, text, count)));
        }
    }

    /// <summary>The last of <c>Count</c> lines that differ only in their numbers.</summary>
    public sealed record Line(long AtMs, LogLevel Level, string Text, long Count);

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
