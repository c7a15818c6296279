using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>The parts of a broker that find damage in its logs, repair it and report it.</summary>
internal sealed class DamageServices
{
    private readonly NodeSite _node;
    private readonly LogScrubs _scrubs;
    private readonly ReplicaRepairs _repairs;

    public DamageServices(NodeSite node, LogStore logs, PartitionHost host, PeerListener listener, ILogger logger)
    {
        _node = node;
        _scrubs = new LogScrubs(logs, node.Config, node.Timers, node.Time, logger);
        PeerConnections peers = new(listener, $"broker-{host.BrokerId}-repair", () => host.Image);
        _repairs = new ReplicaRepairs(host, logs, peers, node.Config.Damage.RepairTimeoutMs, node.Time, logger);
        node.Observation.Watch(new DamageMetrics(logs, _scrubs, _repairs));
    }

    /// <summary>To be called when the replicas are open.</summary>
    public void Start()
    {
        _node.Stops.Add("repairs", _ => _repairs.Dispose());
        _repairs.Start();
        _node.Stops.Add("scrub", _ => _scrubs.Dispose());
        _scrubs.Start();
    }
}
