using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>Looks up the end offsets of partitions, locally or on another broker. Thread-safe.</summary>
public sealed class EndOffsets(PartitionHost host, PartitionClient peers)
{
    /// <summary>The high watermark of a partition; null if its leader does not provide it.</summary>
    public async Task<long?> FindAsync(TopicPartition name)
    {
        if (LedPartition.Find(host.Image, name) is not { } partition) return null;
        if (partition.Leader == host.BrokerId) return FindLocal(name);
        ListedOffset end = (await peers.ListOffsetsAsync([partition], OffsetListing.Latest).WithoutHostPool())[0];
        return end.Error == ErrorCode.None ? end.Offset : null;
    }

    private long? FindLocal(TopicPartition name)
    {
        host.Find(name.Topic, name.Partition, out Partition? partition);
        if (partition is null) return null;
        PartitionView view = partition.View(-1, true, ReadLimit.HighWatermark);
        return view.Error == ErrorCode.None ? view.EndOffset : null;
    }
}
