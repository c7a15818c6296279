using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host.Logging;

/// <summary>Every event of the Host.</summary>
internal static partial class HostLog
{
    [LoggerMessage(1, LogLevel.Warning, "{Finding}")]
    public static partial void Ignored(ILogger logger, string finding);

    [LoggerMessage(6, LogLevel.Warning, "Topic {Topic} of create.topics cannot be created yet and is retried: {Reason}")]
    public static partial void InitialTopicDelayed(ILogger logger, string topic, string reason);

    // Scripts and test containers wait for this line, word for word.
    [LoggerMessage(2, LogLevel.Information, "[KafkaRaftServer nodeId={NodeId}] Kafka Server started")]
    public static partial void Started(ILogger logger, int nodeId);

    // Those that configure ZooKeeper wait for this one.
    [LoggerMessage(100, LogLevel.Information, "[KafkaServer id={NodeId}] started")]
    public static partial void StartedForZooKeeper(ILogger logger, int nodeId);

    [LoggerMessage(3, LogLevel.Information, "Listening on {Listeners}; data in {Directories}")]
    public static partial void Listening(ILogger logger, string listeners, string directories);

    [LoggerMessage(7, LogLevel.Information, "Next: \"{Script}\" --bootstrap-server localhost:{Port} --list  # in another terminal")]
    public static partial void NextCommand(ILogger logger, string script, int port);

    [LoggerMessage(8, LogLevel.Information, "Open the console at {Url}")]
    public static partial void OpenConsole(ILogger logger, string url);

    [LoggerMessage(4, LogLevel.Information, "{Signal} received: shutting down; a second Ctrl-C exits at once")]
    public static partial void ShuttingDown(ILogger logger, string signal);

    [LoggerMessage(9, LogLevel.Warning,
        "SIGQUIT received: there is no JVM that could print a thread dump, and the node continues. Run kafka-broker doctor instead")]
    public static partial void NoThreadDump(ILogger logger);

    [LoggerMessage(5, LogLevel.Information, "[KafkaRaftServer nodeId={NodeId}] Kafka Server stopped")]
    public static partial void Stopped(ILogger logger, int nodeId);

    [LoggerMessage(15, LogLevel.Warning,
        "Cannot write {File}, so a later start would format an empty disk. Let the node write to that directory: {Reason}")]
    public static partial void MarkerNotWritten(ILogger logger, string file, string reason);

    [LoggerMessage(20, LogLevel.Warning, "{State} did not reach NOTIFY_SOCKET={Address}: {Reason}")]
    public static partial void NoticeFailed(ILogger logger, string state, string address, string reason);

    [LoggerMessage(30, LogLevel.Warning, "Metrics cannot be sent to the OTLP collector at {Collector}; it is tried again each time")]
    public static partial void ExportFailed(ILogger logger, Exception? cause, string collector);

    [LoggerMessage(31, LogLevel.Warning, "No {Signal} are sent by OTLP. Correct their OTEL_* variables: {Reason}")]
    public static partial void ExportRefused(ILogger logger, string signal, string reason);

    // The messages from here on use Kafka's wording, which operators search for.
    [LoggerMessage(98, LogLevel.Critical, "Shutdown broker because it can serve no longer: {Reason}")]
    public static partial void GivingUp(ILogger logger, string reason);

    [LoggerMessage(97, LogLevel.Critical, "Exiting Kafka due to fatal exception during startup: {Reason}")]
    public static partial void StartFailed(ILogger logger, string reason);

    [LoggerMessage(96, LogLevel.Critical,
        "Exiting without a clean shutdown, because descriptors or memory are short. Raise the limit; the next start recovers the logs")]
    public static partial void CannotShutDown(ILogger logger);

    [LoggerMessage(99, LogLevel.Critical, "Exiting Kafka due to fatal exception")]
    public static partial void Crashed(ILogger logger, Exception cause);
}
