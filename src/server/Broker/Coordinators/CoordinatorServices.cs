using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// Base class of a coordinator that sends requests to other brokers. Owns its shards and its connections, and stops them together.
/// </summary>
/// <param name="context">The dependencies that this broker's coordinators share.</param>
/// <param name="peerListener">The inter-broker listener.</param>
public abstract class CoordinatorServices<TShard>(CoordinatorContext context, PeerListener peerListener)
    where TShard : class, ICoordinatorShard
{
    private readonly List<PeerConnections> _peers = [];
    private CoordinatorRuntime<TShard>? _runtime;

    public CoordinatorRuntime<TShard> Shards => _runtime ?? throw new InvalidOperationException("The coordinator has no shards yet.");

    /// <summary>The timeout of requests to other brokers.</summary>
    protected TimeSpan RequestTimeout => TimeSpan.FromMilliseconds(context.Cluster.BrokerValues().Get(NetworkDefinitions.RequestTimeoutMs));

    /// <summary>Starts the coordinator. Call it after the partition host has subscribed to the publisher.</summary>
    public void SubscribeTo(MetadataPublisher publisher) => _runtime?.SubscribeTo(publisher);

    /// <summary>Fails all waiting requests, so that clients look for the next coordinator.</summary>
    public void Stop()
    {
        StopRetries();
        _runtime?.Stop();
        foreach (PeerConnections peers in _peers) peers.Dispose();
    }

    /// <summary>Stops all retry loops.</summary>
    protected abstract void StopRetries();

    /// <summary>Creates the runtime of the shards. Call it once.</summary>
    protected CoordinatorRuntime<TShard> Run(CoordinatorOptions options, ShardFactory<TShard> create) =>
        _runtime = new(options, create, context.Partitions, context.Timers, context.Time, context.Logger);

    /// <summary>Connections for one purpose, so that its requests do not queue behind those of another.</summary>
    protected PeerConnections Connect(string purpose)
    {
        _peers.Add(new(peerListener, $"broker-{context.Cluster.NodeId}-{purpose}", () => context.Cluster.Image));
        return _peers[^1];
    }
}
