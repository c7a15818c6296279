using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Finds the end offsets of partitions: from the local replica where there is one (a follower is one fetch behind), else by one ListOffsets
/// request to each leader. They are null for a leader that does not respond in time.
/// </summary>
internal sealed class PartitionEnds(PartitionHost host, PeerConnections peers) : IDisposable
{
    private readonly PartitionClient _client = new(peers, TimeSpan.FromSeconds(2));

    public async Task<Dictionary<TopicPartition, long?>> FindAsync(IReadOnlyCollection<TopicPartition> partitions)
    {
        Dictionary<TopicPartition, long?> found = new(partitions.Count);
        List<LedPartition> elsewhere = [];
        foreach (TopicPartition name in partitions)
        {
            found[name] = null;
            if (host.Find(name.Topic, name.Partition, out Partition? partition) == ErrorCode.None)
            {
                found[name] = partition!.HighWatermark;
            }
            else if (LedPartition.Find(host.Image, name) is { } led && led.Leader != host.BrokerId)
            {
                elsewhere.Add(led);
            }
        }

        foreach ((TopicPartition name, long end) in await _client.FindOffsetsAsync(elsewhere, OffsetListing.Latest).WithoutHostPool())
        {
            found[name] = end;
        }

        return found;
    }

    public void Dispose() => peers.Dispose();
}
