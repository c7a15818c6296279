using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>Forwards the storage's log lines to the trace, between the actions that cause them.</summary>
internal sealed class BrokerLogger(Action<string> tell) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        tell($"    {logLevel}: {formatter(state, exception)}");
}
