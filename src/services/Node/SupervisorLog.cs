using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>The log lines about exceptions that nobody expected.</summary>
internal static partial class SupervisorLog
{
    [LoggerMessage(9701, LogLevel.Critical, "Node {NodeId} stops after an unexpected failure. Start it again: it recovers from its logs")]
    public static partial void NodeFailed(ILogger logger, Exception cause, int nodeId);

    [LoggerMessage(9702, LogLevel.Error, "Unexpected failure in: {Work}. The node keeps running")]
    public static partial void WorkFailed(ILogger logger, Exception cause, string work);
}
