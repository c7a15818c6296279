using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Peers;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Shares;

/// <summary>The share coordinator of a broker and what belongs to it, composed once (KIP-932).</summary>
public sealed class ShareServices
{
    private readonly CoordinatorRuntime<ShareStateShard> _runtime;
    private readonly PeerConnections _peers;
    private readonly ClusterView _cluster;

    /// <param name="site">What coordinators of this broker share.</param>
    /// <param name="peerListener">The listener by which brokers reach each other.</param>
    public ShareServices(CoordinatorSite site, PeerListener peerListener)
    {
        _cluster = site.Cluster;
        ConfigValues values = _cluster.BrokerValues();
        TimeSpan requestTimeout = TimeSpan.FromMilliseconds(values.Int("request.timeout.ms"));
        CoordinatorOptions options = new()
        {
            OutlivesEpochs = true,
            BrokerId = _cluster.NodeId,
            Log = CoordinatorLog.Share,
            Topic = TopicName.ShareGroupState,
            CommitTimeoutMs = () => _cluster.BrokerValues().Int("share.coordinator.write.timeout.ms"),
            AppendLingerMs = values.Int("share.coordinator.append.linger.ms"),
            KeptBufferBytesMax = () => _cluster.BrokerValues().Int("share.coordinator.cached.buffer.max.bytes"),
            LoadBufferBytes = values.Int("share.coordinator.load.buffer.size"),
            LoadsAtOnce = Math.Min(values.Int("share.coordinator.threads"), Environment.ProcessorCount),
        };
        int updatesPerSnapshot = values.Int("share.coordinator.snapshot.update.records.per.snapshot");
        _peers = new PeerConnections(peerListener, $"broker-{_cluster.NodeId}-shares", () => _cluster.Image);
        _runtime = new CoordinatorRuntime<ShareStateShard>(
            options, (_, _) => new ShareStateShard(updatesPerSnapshot), site.Partitions, site.Timers, site.Time, site.Logger);
        EndOffsets = new EndOffsets(site.Partitions, _peers, requestTimeout);
        States = new ShareStates(_cluster, _runtime, _peers, requestTimeout);
        Delivery = new ShareDelivery(site.Partitions, _cluster, States, site.Timers, site.Time);
    }

    /// <summary>Ends of partitions, on whichever broker leads them.</summary>
    public EndOffsets EndOffsets { get; }

    /// <summary>Reads and deletes the state of share groups.</summary>
    public ShareStates States { get; }

    /// <summary>Records for the members of share groups.</summary>
    public ShareDelivery Delivery { get; }

    /// <summary>Begins to coordinate; after the partitions follow the publisher.</summary>
    public void Follow(MetadataPublisher publisher) => _runtime.Follow(publisher);

    /// <summary>Sends everybody who waits to the next coordinator.</summary>
    public void Stop()
    {
        _runtime.Stop();
        _peers.Dispose();
    }
}
