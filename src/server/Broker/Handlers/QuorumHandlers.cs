using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Handlers.Quorum;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;

namespace KafkaCompatBroker.Broker.Handlers;

/// <summary>Registers the handlers for requests from other nodes and for quorum changes; controller listeners only.</summary>
public sealed class QuorumHandlers(
    ControllerShell controller, ClusterView cluster, MetadataLog log, QuorumEndpoints endpoints, ClientQuotas quotas, BrokerWatch watch)
{
    public HandlerTable AddTo(HandlerTable table)
    {
        LocalController active = new(controller);
        return table
            .Add(new MetadataFetchHandler(log, cluster, endpoints))
            .Add(new VoteHandler(log, cluster, endpoints))
            .Add(new BeginQuorumEpochHandler(log, cluster, endpoints))
            .Add(new EndQuorumEpochHandler(log, cluster, endpoints))
            .Add(new FetchSnapshotHandler(log, cluster, endpoints))
            .Add(new AddRaftVoterHandler(log, cluster))
            .Add(new RemoveRaftVoterHandler(log, cluster))
            .Add(new UpdateRaftVoterHandler(log, cluster, endpoints))
            .AddActive(new BrokerRegistrationHandler(active), WholeRequestErrors.To)
            .AddActive(new BrokerHeartbeatHandler(active, watch), WholeRequestErrors.To)
            .AddActive(new AllocateProducerIdsHandler(active), WholeRequestErrors.To)
            .AddActive(new AssignReplicasToDirsHandler(active), WholeRequestErrors.To)
            .AddActive(new ReportReplicasHandler(active), WholeRequestErrors.To)
            .AddActive(new AlterPartitionHandler(active), WholeRequestErrors.To)
            .AddActive(new ControllerRegistrationHandler(active), WholeRequestErrors.To)
            .Add(new EnvelopeHandler(table, controller, quotas));
    }
}
