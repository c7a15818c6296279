using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Policies;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>The bound on producers. Those of followed partitions count too, so a leader leaves room for them.</summary>
public sealed class ProducerBound(ProducerMemory memory, TimeProvider time, ILogger logger) : StateBound(
    "producers", "Reuse producers; idle ones are forgotten after 15 minutes.", memory.BytesMax, time, logger)
{
    public ProducerMemory Memory => memory;

    public override long UsedBytes => memory.Bytes;

    /// <summary>Why a batch must wait, or null.</summary>
    internal string? Admit(Partition partition, ReadOnlySpan<byte> records, RequestContext context)
    {
        if (!IsNear || RecordBatchView.TryRead(records, out RecordBatchView batch) != RecordBatchStatus.Ok || !batch.HasProducerId
            || partition.Log.Producers.Knows(batch.ProducerId) || !partition.IsServingLeader
            || PartitionCapacity.IsExempt(partition.Name.Topic))
        {
            return null;
        }

        // A transactional producer was admitted with its transactional id.
        bool isKnown = batch.IsTransactional || memory.Knows(batch.ProducerId);
        return Admit(context.ClientId ?? "", context.ClientHost, memory.HeadroomAfterStartBytes + (isKnown ? ShareBytes / 2 : 0));
    }
}
