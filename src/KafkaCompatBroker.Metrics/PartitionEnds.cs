using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Tells where partitions end: those with a replica here as that knows it, which on a follower is one fetch behind; the others by one
/// question to each broker that leads some. The ends of one that does not answer in time are null.
/// </summary>
internal sealed class PartitionEnds(PartitionHost host, PeerConnections peers, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    public async Task<Dictionary<TopicPartition, PartitionEnd?>> FindAsync(IReadOnlyCollection<TopicPartition> partitions)
    {
        long nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        Dictionary<TopicPartition, PartitionEnd?> found = new(partitions.Count);
        Dictionary<int, List<TopicPartition>> elsewhere = [];
        foreach (TopicPartition name in partitions)
        {
            found[name] = null;
            if (host.Find(name.Topic, name.Partition, out Partition? partition) == ErrorCode.None)
                found[name] = new PartitionEnd(partition!.HighWatermark, partition.Log, nowMs);
            else if (host.Placement(name.Topic, name.Partition) is { Leader: >= 0 } placement && placement.Leader != host.BrokerId)
                (elsewhere.TryGetValue(placement.Leader, out List<TopicPartition>? led) ? led : elsewhere[placement.Leader] = []).Add(name);
        }

        ListOffsetsResponse[] answers = await Task.WhenAll(elsewhere.Select(one => AskAsync(one.Key, one.Value))).ConfigureAwait(false);
        foreach (ListedOffset end in answers.SelectMany(OffsetListing.Offsets))
        {
            found[end.Partition] = new PartitionEnd(end.Offset, null, nowMs);
        }

        return found;
    }

    public void Dispose() => peers.Dispose();

    private async Task<ListOffsetsResponse> AskAsync(int broker, List<TopicPartition> partitions)
    {
        ListOffsetsRequest request = new OffsetListing().Request(partitions, OffsetListing.Latest);
        try
        {
            return await peers.CallAsync<ListOffsetsRequest, ListOffsetsResponse>(broker, request, Patience).ConfigureAwait(false);
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return new ListOffsetsResponse();
        }
    }
}
