using System.Diagnostics;
using System.Diagnostics.Metrics;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordination.Groups;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Quorum;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// A node's monitoring: collects its metric sources, publishes them on its meter and opens the HTTP endpoint. Nothing is measured until
/// metrics are requested.
/// </summary>
internal sealed class NodeObservation(ObservationConfig config, TimeProvider time, LeveledLoggers loggers, ILogger logger)
{
    private readonly List<IMetricsSource> _sources = [new ProcessMetrics(time)];

    private PartitionEnds? _ends;

    /// <summary>Updated by the code that starts and stops the node.</summary>
    public NodeHealth Health { get; } = new();

    /// <summary>The metrics that clients have pushed.</summary>
    public ClientMetrics Clients { get; } = new(time);

    /// <summary>Adds metric sources; call it before <see cref="Open"/>.</summary>
    public void Watch(params ReadOnlySpan<IMetricsSource> sources) => _sources.AddRange(sources);

    /// <summary>What is damaged or lost in the replicas of this node; nothing on a controller.</summary>
    public List<DamagedOffsets> FindDamage() => _sources.OfType<DamageMetrics>().FirstOrDefault()?.FindDamage() ?? [];

    /// <summary>Creates the node's request metrics.</summary>
    public RequestMetrics WatchRequests(Meter meter, ActivitySource spans)
    {
        RequestMetrics requests = new(meter) { Trace = new(spans, config.SlowRequest, time, loggers.CreateLogger<RequestTrace>()) };
        Watch(new RequestTimes(requests));
        return requests;
    }

    /// <summary>Adds the controller's metrics.</summary>
    public void Watch(ControllerShell controller, ClusterView cluster, MetadataPublisher publisher)
    {
        ElectionCounts elections = new();
        elections.Follow(publisher);
        new MetadataEvents(() => controller.IsActive, loggers.CreateLogger<ControllerShell>()).Follow(publisher);
        Watch(new ControllerMetrics(cluster, controller, elections), new OfflineMetrics(cluster));
    }

    /// <summary>Adds the broker's metrics.</summary>
    /// <param name="partitions">The broker's replicas.</param>
    /// <param name="groups">The groups that it coordinates.</param>
    /// <param name="cluster">The newest image.</param>
    /// <param name="peers">How it connects to other brokers.</param>
    public void Watch(PartitionHost partitions, CoordinatorRuntime<GroupShard> groups, ClusterView cluster, PeerListener peers)
    {
        _ends = new PartitionEnds(
            partitions, new PeerConnections(peers, $"broker-{cluster.NodeId}-lag", () => cluster.Image), time);
        Watch(new GroupMetrics(groups, _ends), new BrokerListMetrics(cluster, peers.Name));
        Watch(new TrafficMetrics(partitions), new PartitionMetrics(partitions));
    }

    /// <summary>Stops sending requests to other brokers.</summary>
    public void Stop() => _ends?.Dispose();

    /// <summary>Publishes the instruments, and passes the routes to the HTTP endpoint if one is configured.</summary>
    /// <param name="http">The endpoint.</param>
    /// <param name="network">Supplies the connections.</param>
    /// <param name="meter">The meter that gets the instruments.</param>
    /// <param name="cluster">The newest image.</param>
    /// <param name="quorum">The quorum as this node sees it.</param>
    /// <param name="controller">Receives DescribeQuorum requests when another node leads the quorum.</param>
    public void Open(
        NodeHttp http, NetworkServer network, Meter meter, ClusterView cluster, IQuorumView quorum, ActiveController controller)
    {
        Health.Threads = () => network.Threads;
        Watch(new ServerMetrics(Health, network, loggers, time));
        NodeMetrics metrics = new(config, _sources, logger);
        new NodeInstruments(meter, metrics, cluster.NodeId, time).Publish();
        Clients.Meter = meter;
        if (!http.IsEnabled) return;

        JolokiaRoutes jolokia = new(new NodeBeans(metrics, time), time);
        http.Open(
            new HealthRoutes(Health, quorum, new StopCheck(cluster, quorum, controller.DescribeQuorumAsync), config, time).CreateRoutes(),
            [.. new MetricsRoutes(metrics, Clients, time).CreateRoutes(), jolokia.CreateRoute()]);
    }
}
