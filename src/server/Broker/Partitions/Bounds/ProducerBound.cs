using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>The bound on producers. Those of followed partitions count too, so a leader leaves room for them.</summary>
public sealed class ProducerBound(StatePool pool, LogStore logs) : StateBound(
    pool, "producers", "Reuse producers, or lower producer.id.expiration.ms; idle ones are forgotten after 15 minutes.", isByTopic: true)
{
    public ProducerMemory Memory => logs.Producers;

    public override long UsedBytes => Memory.Bytes;

    /// <summary>Why a batch must wait, or null.</summary>
    internal string? Admit(Partition partition, ReadOnlySpan<byte> records, RequestContext context)
    {
        if (!(IsWatched || Memory.HasDropped) || RecordBatchView.TryRead(records, out RecordBatchView batch) != RecordBatchStatus.Ok
            || !batch.HasProducerId || partition.Log.Producers.Knows(batch.ProducerId) || !partition.IsServingLeader)
        {
            return null;
        }

        if (partition.Log.Producers.MayHaveDropped(batch.ProducerId))
        {
            return "The broker had no memory for older producers of this partition, and refuses them for 15 minutes, because it could "
                + $"not recognize a retry. {PartitionCapacity.MoreMemory}";
        }

        if (PartitionCapacity.IsExempt(partition.Name.Topic)) return null;

        // A transactional producer was admitted with its transactional id.
        StateNeed need = batch.IsTransactional || Memory.Knows(batch.ProducerId) ? StateNeed.Growth : StateNeed.Newcomer;
        return Admit(need, partition.Name.Topic, context.ClientId ?? "", context.ClientHost);
    }

    protected override Task<StateHolder[]> FindHoldersAsync() => Task.FromResult<StateHolder[]>(
    [
        .. logs.Logs.AggregateBy(static log => log.TopicPartition.Topic, 0L, static (count, log) => count + log.Producers.Count)
            .Select(static topic => new StateHolder(topic.Key, topic.Value * ProducerMemory.EntryBytes, topic.Value)),
    ]);
}
