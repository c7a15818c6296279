using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>Log events of <see cref="ReplicaWithdrawals"/> and <see cref="StalledDirectories"/>.</summary>
internal static partial class WithdrawalLog
{
    [LoggerMessage(260, LogLevel.Warning, "The replica of {Partition} on broker {BrokerId} has left leadership and the ISR: {Faults}")]
    public static partial void Withdrawn(ILogger logger, TopicPartition partition, int brokerId, ReplicaFaults faults);

    [LoggerMessage(261, LogLevel.Information, "The replica of {Partition} on broker {BrokerId} is healthy again and rejoins the ISR")]
    public static partial void Returns(ILogger logger, TopicPartition partition, int brokerId);

    [LoggerMessage(262, LogLevel.Warning,
        "The replica of {Partition} on broker {BrokerId} rejoins the ISR despite {Faults}: too few other replicas are in sync")]
    public static partial void ReturnsDespiteFaults(ILogger logger, TopicPartition partition, int brokerId, ReplicaFaults faults);

    [LoggerMessage(263, LogLevel.Error,
        "Log directory {Directory} has completed no write for log.dir.stall.timeout.ms; leadership moves to replicas that can write")]
    public static partial void Stalled(ILogger logger, string directory);

    [LoggerMessage(264, LogLevel.Information, "Log directory {Directory} completes writes again")]
    public static partial void StallEnded(ILogger logger, string directory);

    [LoggerMessage(265, LogLevel.Warning, "The log of {Partition} is created later: its log directory does not respond")]
    public static partial void CreationDelayed(ILogger logger, TopicPartition partition);

    [LoggerMessage(266, LogLevel.Information, "The replica of {Partition} on broker {BrokerId} has handed over its leadership: {Faults}")]
    public static partial void HandedOver(ILogger logger, TopicPartition partition, int brokerId, ReplicaFaults faults);
}
