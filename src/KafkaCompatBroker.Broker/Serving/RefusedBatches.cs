using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Reading;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>A partition as a Produce request names it: by topic name or by topic id.</summary>
internal readonly record struct ProducedPartition(string Topic, Uuid TopicId, int Index);

/// <summary>
/// The batches of idempotent producers that got a retriable error on one connection. The batch that is pipelined behind one of them gets
/// a retriable error too.
/// </summary>
/// <remarks>
/// If the log does not know the producer, it would append that batch, and the retry of the first could never follow it (KAFKA-15591).
/// If it does, the batch would be out of order. On that error librdkafka raises its epoch, and sends all unacknowledged batches as new
/// ones, also those that were already appended.
/// </remarks>
internal sealed class RefusedBatches
{
    private const int PartitionsMax = 4096;
    private const int TopicNameLengthMax = 249;

    private readonly Dictionary<ProducedPartition, Refusal> _refused = [];

    /// <summary>Records a retriable error; only the first one of a partition is kept.</summary>
    public void Add(in ProducedPartition partition, in BatchIdentity batch, ErrorCode error)
    {
        lock (_refused)
        {
            if (_refused.Count < PartitionsMax && partition.Topic.Length <= TopicNameLengthMax)
            {
                _refused.TryAdd(partition, new(batch, error, IsOvertaker: false));
            }
        }
    }

    /// <summary>
    /// The error for a batch that must wait for the retry of an earlier one, or none. Clients retry in order: when the first batch that had
    /// to wait is resent, the client is done with the earlier one. So no producer waits forever.
    /// </summary>
    public ErrorCode CheckOvertaking(in ProducedPartition partition, in BatchIdentity batch, LogProducers producers)
    {
        lock (_refused)
        {
            if (!_refused.Remove(partition, out Refusal earlier)
                || (earlier.Batch.ProducerId, earlier.Batch.ProducerEpoch) != (batch.ProducerId, batch.ProducerEpoch)
                || !earlier.Batch.Precedes(batch.ProducerEpoch, batch.BaseSequence))
            {
                return ErrorCode.None;
            }

            // The earlier error is repeated as if its cause had lasted, unless that cause was in the earlier batch.
            ErrorCode error = !producers.Knows(batch.ProducerId) ? ErrorCode.NotLeaderOrFollower
                : earlier.Error != ErrorCode.CorruptMessage && producers.WouldLeaveGap(batch) ? earlier.Error : ErrorCode.None;
            if (error != ErrorCode.None) _refused.Add(partition, earlier.IsOvertaker ? earlier : new(batch, error, IsOvertaker: true));
            return error;
        }
    }

    private readonly record struct Refusal(BatchIdentity Batch, ErrorCode Error, bool IsOvertaker);
}
