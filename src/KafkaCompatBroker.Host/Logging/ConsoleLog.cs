using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host.Logging;

/// <summary>
/// Writes one line per event to standard output, under the name of the matching Kafka logger. Thread-safe; each line is written whole. This
/// is a custom factory because the standard one brings dependency injection and options, which cost more than the rest of startup.
/// </summary>
internal sealed class ConsoleLog : ILoggerFactory
{
    /// <summary>How long a process that ends waits for its last lines to be read.</summary>
    public static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(3);

    private readonly TimeProvider _time;

    // The log is older than its node.
    private readonly RepeatedFailures _failures;
    private readonly LogLevel _lowest;
    private readonly LineQueue _toOutput;
    private readonly LineQueue? _toFile;

    public ConsoleLog(Stream output, TimeProvider time, LogLevel lowest)
    {
        _time = time;
        _failures = new(time);
        _lowest = lowest;
        _toOutput = new(line => WriteTo(output, line), DescribeLoss);
    }

    /// <summary>Makes the lines JSON, each with this id of the node; null for Kafka's layout.</summary>
    public int? JsonNodeId { get; init; }

    /// <summary>The time zone of Kafka's layout; null for the local one.</summary>
    public TimeZoneInfo? Zone { get; init; }

    /// <summary>Gets the same lines; null without LOG_DIR.</summary>
    public ServerLogFile? File
    {
        init => _toFile = value is null ? null : new(line => WriteTo(value, line), DescribeLoss);
    }

    /// <summary>Also receives the events of loggers that are created after it is set; null for none.</summary>
    public ILoggerFactory? Copy { get; set; }

    public ILogger CreateLogger(string categoryName)
    {
        var name = KafkaLoggers.NameOf(categoryName);
        return new NamedLogger(this, name, _lowest, Copy?.CreateLogger(name));
    }

    public void AddProvider(ILoggerProvider provider) => throw new InvalidOperationException("Events go to standard output only.");

    public void Dispose() => FlushAsync().Wait(ExitTimeout);

    /// <summary>Completes when the lines that were logged so far are written.</summary>
    public Task FlushAsync() => Task.WhenAll(_toOutput.WriteAsync([]), _toFile?.WriteAsync([]) ?? Task.CompletedTask);

    private void Write(LogLine line, object? state, bool isAudit)
    {
        var bytes = Format(line, state);
        if (isAudit)
        {
            // The audit log calls from its own thread, behind its own queue, and must know what it loses.
            if (_toFile is not null) _toOutput.Add(bytes);
            (_toFile ?? _toOutput).WriteAsync(bytes).Wait();
            return;
        }

        _toOutput.Add(bytes);
        _toFile?.Add(bytes);
    }

    private static void WriteTo(Stream output, byte[] line)
    {
        try
        {
            output.Write(line.AsSpan());
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // The reader of standard output is gone; the node keeps serving.
        }
    }

    private void WriteTo(ServerLogFile file, byte[] line)
    {
        const string Work = "writing of server.log";
        if (file.Append(line) is not { } problem)
        {
            Supervisor.Current.Failing?.Forget(Work);
            return;
        }

        Supervisor.Current.Failing?.Note(Work, "", "LOG_DIR cannot be written");
        if (_failures.ShouldLog(Work, "")) _toOutput.Add(Warning(problem));
    }

    private byte[] DescribeLoss(long lines) => Warning($"{lines} log lines were dropped here, because they could not be written in time");

    private byte[] Warning(string text) => Format(new LogLine(LogLevel.Warning, "kafka.Kafka$", default, text, null), null);

    private byte[] Format(LogLine line, object? state) => JsonNodeId is { } nodeId
        ? line.ToJson(_time.GetUtcNow(), nodeId, state as IEnumerable<KeyValuePair<string, object?>> ?? [])
        : line.ToText(Zone is null ? _time.GetLocalNow() : TimeZoneInfo.ConvertTime(_time.GetUtcNow(), Zone));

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
            log.Write(line, state, isAudit: name == AuditConfig.LoggerName);
            copy?.Log(line.Level, line.Event, state, line.Cause, (_, _) => line.Message);
        }
    }
}
