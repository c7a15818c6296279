using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>The log events of the balancer.</summary>
internal static partial class BalancerLog
{
    [LoggerMessage(700, LogLevel.Information, "Balancer: {Action}")]
    public static partial void Acted(ILogger logger, string action);

    [LoggerMessage(701, LogLevel.Warning, "Moves do not catch up with producers; they now run at {Factor} times balance.bytes.per.second")]
    public static partial void RateRaised(ILogger logger, int factor);

    [LoggerMessage(702, LogLevel.Warning, "A round of the balancer failed and will be retried")]
    public static partial void RoundFailed(ILogger logger, Exception cause);

    [LoggerMessage(703, LogLevel.Information, "Removing decommissioned node {Id} from the controller quorum: {Result}")]
    public static partial void VoterRemoved(ILogger logger, int id, string result);

    [LoggerMessage(704, LogLevel.Information, "Moving {Partition} to {Directory}, because its disk is above balance.disk.percent")]
    public static partial void RelievingDirectory(ILogger logger, TopicPartition partition, string directory);
}
