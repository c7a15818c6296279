using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>Log events of <see cref="ReplicaWithdrawals"/>.</summary>
internal static partial class WithdrawalLog
{
    [LoggerMessage(260, LogLevel.Warning, "The replica of {Partition} on broker {BrokerId} has left leadership and the ISR: {Faults}")]
    public static partial void Withdrawn(ILogger logger, TopicPartition partition, int brokerId, ReplicaFaults faults);

    [LoggerMessage(261, LogLevel.Information, "The replica of {Partition} on broker {BrokerId} is healthy again and rejoins the ISR")]
    public static partial void Returns(ILogger logger, TopicPartition partition, int brokerId);

    [LoggerMessage(262, LogLevel.Warning,
        "The replica of {Partition} on broker {BrokerId} rejoins the ISR despite {Faults}: too few other replicas are in sync")]
    public static partial void ReturnsDespiteFaults(ILogger logger, TopicPartition partition, int brokerId, ReplicaFaults faults);
}
