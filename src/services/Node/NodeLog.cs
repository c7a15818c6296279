using KafkaCompatBroker.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>The log events of a node as a whole: its start, its listeners and its stop.</summary>
internal static partial class NodeLog
{
    [LoggerMessage(6, LogLevel.Warning, "{Reason}")]
    public static partial void ProtectionRefused(ILogger logger, string reason);

    [LoggerMessage(
        7, LogLevel.Warning, "Whoever reaches {Listeners} can connect without authentication: it needs no SASL and no certificate")]
    public static partial void Unprotected(ILogger logger, string listeners);

    [LoggerMessage(114, LogLevel.Warning, "The controller gives no producer ids, idempotent producers wait: {Error}")]
    public static partial void ProducerIdsRefused(ILogger logger, ErrorCode error);

    [LoggerMessage(200, LogLevel.Information, "[BrokerServer id={NodeId}] Transition from STARTING to RECOVERY")]
    public static partial void Recovering(ILogger logger, int nodeId);

    [LoggerMessage(201, LogLevel.Information, "[BrokerServer id={NodeId}] Transitioning from RECOVERY to RUNNING")]
    public static partial void Running(ILogger logger, int nodeId);

    [LoggerMessage(205, LogLevel.Information, "[ControllerServer id={NodeId}] Transition from STARTING to STARTED")]
    public static partial void ControllerRunning(ILogger logger, int nodeId);

    [LoggerMessage(202, LogLevel.Information, "[BrokerServer id={NodeId}] Stopping")]
    public static partial void Stopping(ILogger logger, int nodeId);

    [LoggerMessage(203, LogLevel.Information, "[BrokerServer id={NodeId}] Stopped")]
    public static partial void Stopped(ILogger logger, int nodeId);

    [LoggerMessage(204, LogLevel.Error, "Stopping the {Part} failed; the next start may have to recover")]
    public static partial void StopFailed(ILogger logger, Exception cause, string part);

    [LoggerMessage(208, LogLevel.Warning, "{Property}: cannot serve metrics and health checks on {Address}: {Reason}")]
    public static partial void NotObservable(ILogger logger, string property, string address, string reason);

    [LoggerMessage(650, LogLevel.Information, "The console is at {Url}")]
    public static partial void ConsoleOpen(ILogger logger, string url);
}
