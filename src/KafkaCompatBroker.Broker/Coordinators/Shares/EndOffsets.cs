using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>Looks up the end offsets of partitions, locally or on another broker. Thread-safe.</summary>
public sealed class EndOffsets(PartitionHost host, PeerConnections peers, TimeSpan timeout)
{
    /// <summary>The high watermark of a partition; null if its leader does not provide it.</summary>
    public async Task<long?> FindAsync(TopicPartition name)
    {
        int leader = host.Image.Topic(name.Topic)?.Partition(name.Partition)?.Leader ?? -1;
        if (leader < 0) return null;
        if (leader == host.BrokerId) return FindLocal(name);
        try
        {
            return await FindRemoteAsync(leader, name).WithoutHostPool();
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return null;
        }
    }

    private long? FindLocal(TopicPartition name)
    {
        host.Find(name.Topic, name.Partition, out Partition? partition);
        if (partition is null) return null;
        PartitionView view = partition.View(-1, true, ReadLimit.HighWatermark);
        return view.Error == ErrorCode.None ? view.EndOffset : null;
    }

    private async Task<long?> FindRemoteAsync(int leader, TopicPartition name)
    {
        ListOffsetsRequest request = new OffsetListing().Request([name], OffsetListing.Latest);
        ListOffsetsResponse response = await peers.CallAsync<ListOffsetsRequest, ListOffsetsResponse>(leader, request, timeout)
            .WithoutHostPool();
        return OffsetListing.Offsets(response).FirstOrDefault()?.Offset;
    }
}
