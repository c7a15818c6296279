using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>
/// Finds the new leaders of faulty replicas. The metadata log usually shares its disk with the replicas, so a broker that hands them over
/// may be unable to learn their new leaders, and would send clients back to itself. While its metadata may lag behind that, it sends
/// Metadata requests to the other brokers and gives clients the leaders from those responses.
/// </summary>
internal sealed class LeaderLookups(PartitionHost host, ClusterView cluster, PeerConnections peers, TimeProvider time)
{
    // The response lists every partition of the cluster, so the longer a request takes, the less often it is sent.
    private const int PausePerRequestTime = 5;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private int _turn;

    /// <summary>The lookups start with a fault, and end when the metadata shows every handover.</summary>
    public void AddTo(DiskFaultDriver driver) =>
        driver.RepeatAfterFaults(() => host.Withdrawals.MayBeOutdated(host.Image), RunRoundAsync, PauseMin);

    private async Task<TimeSpan> RunRoundAsync(CancellationToken token)
    {
        long startedTicks = time.GetTimestamp();
        bool hasResponse = await TryLookUpAsync().WithoutHostPool();
        TimeSpan fair = time.GetElapsedTime(startedTicks) * PausePerRequestTime;
        return hasResponse && fair > PauseMin ? fair : PauseMin;
    }

    private async Task<bool> TryLookUpAsync()
    {
        int[] others = [.. host.Image.Brokers.Keys.Where(id => id != host.BrokerId && host.Image.IsAlive(id))];
        if (others.Length == 0) return false;
        try
        {
            MetadataResponse response = await peers.CallAsync(
                others[(uint)_turn++ % others.Length], new MetadataRequest { Topics = null, AllowAutoTopicCreation = false },
                RequestTimeout)
                .WithoutHostPool();
            cluster.Correct(image => response.Topics.Aggregate(image, WithNewerLeaders));
            return true;
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            // The next lookup tries the next broker.
            return false;
        }
    }

    private MetadataImage WithNewerLeaders(MetadataImage image, MetadataResponse.MetadataResponseTopic described)
    {
        if (image.Topic(described.TopicId) is not { } topic) return image;
        PartitionImage[]? partitions = null;
        foreach (MetadataResponse.MetadataResponsePartition newer in described.Partitions)
        {
            if (topic.Partition(newer.PartitionIndex) is not { } known || newer.LeaderEpoch <= known.LeaderEpoch) continue;
            if (newer.LeaderId == host.BrokerId) continue;
            (partitions ??= [.. topic.Partitions])[newer.PartitionIndex] =
                known with { Leader = newer.LeaderId, LeaderEpoch = newer.LeaderEpoch, Isr = newer.IsrNodes };
            host.Withdrawals.Superseded(new TopicIdPartition(topic.Id, newer.PartitionIndex), newer.LeaderEpoch);
        }

        if (partitions is null) return image;
        TopicImage corrected = topic with { Partitions = [.. partitions] };
        return image with
        {
            TopicsById = image.TopicsById.SetItem(topic.Id, corrected),
            TopicsByName = image.TopicsByName.SetItem(topic.Name, corrected),
        };
    }
}
