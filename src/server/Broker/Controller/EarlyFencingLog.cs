using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>Log messages about a broker that refuses connections but is not fenced early.</summary>
internal static partial class EarlyFencingLog
{
    [LoggerMessage(191, LogLevel.Warning,
        "Broker {Broker} refuses connections: it has left the partitions that have other in-sync replicas, and keeps the rest until the "
        + "end of its session")]
    public static partial void PartitionsMoved(ILogger logger, int broker);
}
