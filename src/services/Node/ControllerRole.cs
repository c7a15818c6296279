using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>The parts of a node with the controller role.</summary>
internal sealed class ControllerRole
{
    private readonly NodeContext _node;
    private readonly ClusterView _cluster;
    private readonly RestoreMarker _restored;

    /// <summary>Composes the controller and registers its handlers.</summary>
    public ControllerRole(
        NodeContext node, ClusterView cluster, MetadataLog metadataLog, QuorumEndpoints endpoints, ClientQuotas quotas,
        HandlerTable controllers)
    {
        _node = node;
        _cluster = cluster;
        _restored = metadataLog.Restored;
        MetadataPublisher publisher = cluster.Publisher;
        ControllerSettings settings = new(cluster.NodeId, cluster.ClusterId, node.Config.Resolver)
        {
            IncarnationId = node.IncarnationId,
            IsReadOnlyAtStart = PropertyCatalog.IsReadOnlyAtStart,
            NameRules = node.Directories.Aggregate(
                TopicNameRules.Unrestricted, static (rules, directory) => rules.And(directory.NameRules)),
        };
        MetadataController controller = new(settings, RandomId.Next) { WallClockMs = () => node.Time.GetUtcNow().ToUnixTimeMilliseconds() };
        ControllerShell shell = Shell = new(controller, metadataLog, publisher, node.Time)
        {
            Audit = node.Audit,
            Logger = node.Loggers.CreateLogger<ControllerShell>(),
        };
        new ControllerHandlers(shell, cluster, metadataLog).AddTo(controllers);
        BrokerWatch watch = new(cluster.NodeId, shell, publisher, endpoints, node.Time, node.Logger);
        node.Stops.Add("watch over brokers", _ => watch.Stop());
        if (node.Config.Failures.FencesEarly) watch.Start();
        new QuorumHandlers(shell, cluster, metadataLog, endpoints, quotas, watch).AddTo(controllers);

        ElectionCounts elections = new();
        elections.SubscribeTo(publisher);
        new MetadataEvents(() => shell.IsActive, shell.Logger).SubscribeTo(publisher);
        PeriodicControllerTasks periodicTasks = new(shell, node.Time, node.Config.Values, node.Logger);
        node.Services.Add(StartPhase.QuorumJoined, NodeService.Of("controller", periodicTasks.Start, periodicTasks.Stop) with
        {
            Metrics = [new ControllerMetrics(cluster, shell, elections), new OfflineMetrics(cluster)],
        });
    }

    public ControllerShell Shell { get; }

    /// <summary>Registers this controller with the active one. Call it once the controller listeners accept connections.</summary>
    public void Register(ActiveController controller, List<NodeEndpoint> advertised)
    {
        ControllerRegistration registration =
            new(controller, _cluster, _node.Time, _node.Logger) { FoundActiveController = _restored.Clear };
        _node.Stops.Add("registration of the controller", _ => registration.Dispose());
        registration.Start(_node.IncarnationId, advertised);
        NodeLog.ControllerRunning(_node.Logger, _cluster.NodeId);
    }
}
