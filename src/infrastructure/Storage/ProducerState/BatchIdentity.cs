using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>What a batch of an idempotent producer and every retry of it have in common.</summary>
public readonly record struct BatchIdentity(long ProducerId, short ProducerEpoch, int BaseSequence, int LastSequence)
{
    /// <summary>Null for a batch without sequence numbers.</summary>
    public static BatchIdentity? Of(in RecordBatchView batch) => batch.HasProducerId && !batch.IsControl && batch.BaseSequence >= 0
        ? new BatchIdentity(batch.ProducerId, batch.ProducerEpoch, batch.BaseSequence, batch.LastSequence)
        : null;

    /// <summary>The identity of the first batch; null when it is incomplete or has no sequence numbers.</summary>
    public static BatchIdentity? Of(ReadOnlySpan<byte> records) =>
        RecordBatchView.TryRead(records, out RecordBatchView batch) == RecordBatchStatus.Ok ? Of(batch) : null;

    /// <summary>Whether the producer created this batch before the one that starts at the given epoch and sequence.</summary>
    public bool Precedes(short producerEpoch, int sequence)
    {
        if (producerEpoch != ProducerEpoch)
        {
            return ProducerEpoch < producerEpoch;
        }

        // Sequences wrap to 0 after int.MaxValue, so the shorter way around decides.
        int distance = (int)((sequence - (long)BaseSequence) & int.MaxValue);
        return distance is > 0 and <= int.MaxValue / 2;
    }
}
