using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>What this broker appends itself to the partitions of users.</summary>
internal static class OwnAppends
{
    /// <summary>Waits until the in-sync replicas have what was appended; the errors are those that a producer would get.</summary>
    public static async ValueTask<ErrorCode> CommittedAsync(
        Partition partition, AppendOutcome outcome, PartitionView after, TimerQueue timers, int timeoutMs)
    {
        if (outcome.Error != ErrorCode.None || after.HighWatermark > outcome.LastOffset) return outcome.Error;
        ProduceResponse.PartitionProduceResponse answer = new();
        WaitingProduce pending = new(timers);
        pending.Add(partition, after.LeaderEpoch, outcome.LastOffset + 1, answer);
        await pending.WaitAsync(timeoutMs).ConfigureAwait(false);
        return answer.ErrorCode;
    }
}
