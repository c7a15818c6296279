using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Finds the end offsets of partitions: from the local replica where there is one (a follower is one fetch behind), else by one ListOffsets
/// request to each leader. They are null for a leader that does not respond in time.
/// </summary>
internal sealed class PartitionEnds(PartitionHost host, PeerConnections peers, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    public async Task<Dictionary<TopicPartition, PartitionEnd?>> FindAsync(IReadOnlyCollection<TopicPartition> partitions)
    {
        long nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        Dictionary<TopicPartition, PartitionEnd?> found = new(partitions.Count);
        Dictionary<int, List<TopicPartition>> elsewhere = [];
        foreach (TopicPartition name in partitions)
        {
            found[name] = null;
            if (host.Find(name.Topic, name.Partition, out Partition? partition) == ErrorCode.None)
            {
                found[name] = new PartitionEnd(partition!.HighWatermark, partition.Log, nowMs);
            }
            else if (host.Placement(name.Topic, name.Partition) is { Leader: >= 0 } placement && placement.Leader != host.BrokerId)
            {
                (elsewhere.TryGetValue(placement.Leader, out List<TopicPartition>? led) ? led : elsewhere[placement.Leader] = []).Add(name);
            }
        }

        ListOffsetsResponse[] responses =
            await Task.WhenAll(elsewhere.ToArray(leader => SendAsync(leader.Key, leader.Value))).WithoutHostPool();
        foreach (ListedOffset end in responses.SelectMany(OffsetListing.Offsets))
        {
            found[end.Partition] = new PartitionEnd(end.Offset, null, nowMs);
        }

        return found;
    }

    public void Dispose() => peers.Dispose();

    private async Task<ListOffsetsResponse> SendAsync(int broker, List<TopicPartition> partitions)
    {
        ListOffsetsRequest request = new OffsetListing().Request(partitions, OffsetListing.Latest);
        try
        {
            return await peers.CallAsync<ListOffsetsRequest, ListOffsetsResponse>(broker, request, RequestTimeout).WithoutHostPool();
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return new ListOffsetsResponse();
        }
    }
}
