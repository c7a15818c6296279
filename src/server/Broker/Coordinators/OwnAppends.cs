using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>Helps with records that the broker itself appends to user partitions.</summary>
internal static class OwnAppends
{
    /// <summary>Waits until the ISR has the appended records. Returns the errors that a producer would get.</summary>
    public static async ValueTask<ErrorCode> CommittedAsync(
        Partition partition, AppendOutcome outcome, PartitionView after, TimerQueue timers, int timeoutMs)
    {
        if (outcome.Error != ErrorCode.None || after.HighWatermark > outcome.LastOffset) return outcome.Error;
        ProduceResponse.PartitionProduceResponse response = new();
        WaitingProduce pending = new(timers);
        pending.Add(partition, after.LeaderEpoch, outcome.LastOffset + 1, response);
        await pending.WaitAsync(timeoutMs).WithoutHostPool();
        return response.ErrorCode;
    }
}
