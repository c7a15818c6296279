using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordination.Coordinators;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>A coordinator that has to do with other brokers: its shards and its connections, which end together.</summary>
/// <param name="site">What coordinators of this broker share.</param>
/// <param name="peerListener">The listener by which brokers reach each other.</param>
public abstract class CoordinatorServices<TShard>(CoordinatorSite site, PeerListener peerListener)
    where TShard : class, ICoordinatorShard
{
    private readonly List<PeerConnections> _peers = [];
    private CoordinatorRuntime<TShard>? _runtime;

    /// <summary>How long another broker may take to answer.</summary>
    protected TimeSpan RequestTimeout => TimeSpan.FromMilliseconds(site.Cluster.BrokerValues().Int("request.timeout.ms"));

    /// <summary>Begins to coordinate; after the partitions follow the publisher.</summary>
    public void Follow(MetadataPublisher publisher) => _runtime?.Follow(publisher);

    /// <summary>Sends everybody who waits to the next coordinator.</summary>
    public void Stop()
    {
        GiveUp();
        _runtime?.Stop();
        foreach (PeerConnections peers in _peers) peers.Dispose();
    }

    /// <summary>Ends what is being tried again and again.</summary>
    protected abstract void GiveUp();

    /// <summary>Makes the runtime of the shards; once.</summary>
    protected CoordinatorRuntime<TShard> Run(CoordinatorOptions options, ShardFactory<TShard> create) =>
        _runtime = new(options, create, site.Partitions, site.Timers, site.Time, site.Logger);

    /// <summary>Connections for one purpose, so that its requests do not queue behind those of another.</summary>
    protected PeerConnections Connect(string purpose)
    {
        _peers.Add(new(peerListener, $"broker-{site.Cluster.NodeId}-{purpose}", () => site.Cluster.Image));
        return _peers[^1];
    }
}
