using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>A partition as a Produce request names it: by topic name or by topic id.</summary>
internal readonly record struct ProducedPartition(string Topic, Uuid TopicId, int Index);

/// <summary>
/// For each partition, the last batch of an idempotent producer that got a retriable error on one connection. The batch that is pipelined
/// behind it gets NOT_LEADER_OR_FOLLOWER, which librdkafka does not count as a retry.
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

    private readonly Dictionary<ProducedPartition, BatchIdentity> _refused = [];

    /// <summary>Records a retriable error.</summary>
    public void Add(in ProducedPartition partition, in BatchIdentity batch)
    {
        lock (_refused)
        {
            if (_refused.Count < PartitionsMax && partition.Topic.Length <= TopicNameLengthMax) _refused[partition] = batch;
        }
    }

    /// <summary>
    /// Forgets the partition's refused batch, and says whether this one is behind it. Only a later sequence is, so a batch that is resent
    /// ends the wait, also if the client has given up the earlier ones.
    /// </summary>
    public bool TakeEarlier(in ProducedPartition partition, in BatchIdentity batch)
    {
        lock (_refused)
        {
            return _refused.Remove(partition, out BatchIdentity earlier)
                && (earlier.ProducerId, earlier.ProducerEpoch) == (batch.ProducerId, batch.ProducerEpoch)
                && earlier.Precedes(batch.ProducerEpoch, batch.BaseSequence);
        }
    }
}
