using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Testing;

/// <summary>Keeps the lines that a node writes, from INFO on.</summary>
public sealed class LineLog : ILoggerFactory, ILogger
{
    public ConcurrentQueue<string> Lines { get; } = [];

    /// <summary>Called with each line, on the thread that writes it.</summary>
    public Action<string>? Writing { get; set; }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel)) return;
        string line = $"{logLevel} {formatter(state, exception)}";
        Lines.Enqueue(line);
        Writing?.Invoke(line);
    }

    /// <summary>Waits for a line that contains the given words: a line may be logged shortly after the response is sent.</summary>
    public async Task<string> FindAsync(string words)
    {
        await UntilAsync(() => Lines.Any(Has), () => $"'{words}' is not in the log:\n{string.Join('\n', Lines)}");
        return Lines.First(Has);

        bool Has(string line) => line.Contains(words, StringComparison.Ordinal);
    }

    public void Dispose()
    {
    }
}
