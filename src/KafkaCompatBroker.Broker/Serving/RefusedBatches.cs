using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>A partition as a Produce request names it: by topic name or by topic id.</summary>
internal readonly record struct ProducedPartition(string Topic, Uuid TopicId, int Index);

/// <summary>
/// For each partition, the last batch of an idempotent producer that got a retriable error on one connection. The batch that is pipelined
/// behind it gets a retriable error too.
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

    private readonly Dictionary<ProducedPartition, (BatchIdentity Batch, ErrorCode Error)> _refused = [];

    /// <summary>Records a retriable error.</summary>
    public void Add(in ProducedPartition partition, in BatchIdentity batch, ErrorCode error)
    {
        lock (_refused)
        {
            if (_refused.Count < PartitionsMax && partition.Topic.Length <= TopicNameLengthMax) _refused[partition] = (batch, error);
        }
    }

    /// <summary>
    /// Forgets the partition's refused batch, and returns the error for this one if it is behind that one. Clients retry in order, so a
    /// client that resends a batch is done with all earlier ones. A resent batch is never behind the last refused one, so it passes.
    /// </summary>
    public ErrorCode TakeErrorFor(in ProducedPartition partition, in BatchIdentity batch)
    {
        lock (_refused)
        {
            bool isBehind = _refused.Remove(partition, out (BatchIdentity Batch, ErrorCode Error) earlier)
                && (earlier.Batch.ProducerId, earlier.Batch.ProducerEpoch) == (batch.ProducerId, batch.ProducerEpoch)
                && earlier.Batch.Precedes(batch.ProducerEpoch, batch.BaseSequence);

            // Kafka gives the storage error to both. Some other retriable errors are permanent for librdkafka.
            return !isBehind ? ErrorCode.None
                : earlier.Error == ErrorCode.KafkaStorageError ? ErrorCode.KafkaStorageError : ErrorCode.NotLeaderOrFollower;
        }
    }
}
