using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Suite.Targets;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>The suite registers as a second broker, which stores nothing, so that the controller has replicas to manage.</summary>
internal static class SecondBrokerScenarios
{
    private const int First = FolderBroker.NodeId;
    private const int Second = 1_000;

    public static IEnumerable<Check> Checks => ((IEnumerable<Check>)
    [
        .. Check.Versions(Feature.Controller, Live, ApiKey.BrokerRegistration, ApiKey.BrokerHeartbeat, ApiKey.UnregisterBroker),
        .. Check.Versions(Feature.Controller, Allocate, ApiKey.AllocateProducerIds),
        .. Check.Versions(Feature.Controller, ShrinkIsr, ApiKey.AlterPartition),
        .. Check.Versions(Feature.Controller, LoseDirectory, ApiKey.AssignReplicasToDirs),
        .. Check.Versions(Feature.Replicas, Reassign, ApiKey.AlterPartitionReassignments, ApiKey.ListPartitionReassignments),
        .. Check.Versions(Feature.Replicas, Elect, ApiKey.ElectLeaders),
    ]).Select(check => check with { RunsAlone = true });

    private static void Live(Session session)
    {
        if (session.Version(ApiKey.BrokerRegistration) < 2)
        {
            // These versions cannot name log directories, which every current metadata version requires.
            session.Refused(ErrorCode.InvalidRegistration, () => _ = new SecondBroker(session));
            return;
        }

        SecondBroker broker = new(session);
        session.Refused(ErrorCode.StaleBrokerEpoch, () => broker.Heartbeat(new() { BrokerEpoch = broker.Epoch - 1 }));
        session.True(broker.Heartbeat(new() { BrokerEpoch = broker.Epoch, WantFence = true }).IsFenced);
        session.Until(() => session.Same([First], session.Brokers().Select(live => live.NodeId)));
        broker.Unregister();
        session.Refused(ErrorCode.StaleBrokerEpoch, () => broker.Heartbeat(new() { BrokerEpoch = broker.Epoch }));
        session.Refused(ErrorCode.BrokerIdNotRegistered, broker.Unregister);
    }

    private static void Allocate(Session session)
    {
        SecondBroker broker = new(session);
        (AllocateProducerIdsResponse first, AllocateProducerIdsResponse second) = (Block(broker.Epoch), Block(broker.Epoch));
        session.True(first.ProducerIdLen > 0 && second.ProducerIdStart >= first.ProducerIdStart + first.ProducerIdLen);
        session.Refused(ErrorCode.StaleBrokerEpoch, () => Block(broker.Epoch - 1));

        AllocateProducerIdsResponse Block(long epoch) => session.Call(
            new AllocateProducerIdsRequest { BrokerId = Second, BrokerEpoch = epoch }, session.Controller);
    }

    private static void ShrinkIsr(Session session)
    {
        SecondBroker broker = new(session);
        (string name, Uuid id) = Create(session, Second, First);
        AlterPartitionRequest.PartitionData change = session.Version(ApiKey.AlterPartition) < 3
            ? new() { NewIsr = [Second] }
            : new() { NewIsrWithEpochs = [new() { BrokerId = Second, BrokerEpoch = broker.Epoch }] };
        AlterPartitionRequest request =
            new() { BrokerId = Second, BrokerEpoch = broker.Epoch, Topics = [new() { TopicId = id, Partitions = [change] }] };
        AlterPartitionResponse.PartitionData changed;
        do
        {
            changed = session.Send(request, session.Controller).Topics[0].Partitions[0];
        }
        // The first broker raises the partition's epoch when it reports its directory.
        while (changed.ErrorCode == ErrorCode.InvalidUpdateVersion && change.PartitionEpoch++ == 0);

        session.Equal((ErrorCode.None, Second), (changed.ErrorCode, changed.LeaderId));
        session.Same([Second], changed.Isr);
        session.Until(() => session.Same([Second], Partition(session, name).IsrNodes));
    }

    private static void LoseDirectory(Session session)
    {
        SecondBroker broker = new(session);
        (string name, Uuid id) = Create(session, Second, First);
        var assigned = session.Call(
            new AssignReplicasToDirsRequest
            {
                BrokerId = Second,
                BrokerEpoch = broker.Epoch,
                Directories = [new() { Id = Uuid.LostDirectory, Topics = [new() { TopicId = id, Partitions = [new()] }] }],
            },
            session.Controller);
        session.Equal(id, assigned.Directories.Single().Topics.Single().TopicId);
        session.Until(() => session.Equal(First, Partition(session, name).LeaderId));
        session.Same([Second], Partition(session, name).OfflineReplicas);
    }

    private static void Reassign(Session session)
    {
        _ = new SecondBroker(session);
        (string name, _) = Create(session, First);
        // The second broker never catches up, so the reassignment stays in progress.
        Assign(session, name, [First, Second]);
        session.Same([Second], Listed().Single().AddingReplicas);
        Assign(session, name, null);
        session.Equal(0, Listed().Count());
        session.Refused(ErrorCode.NoReassignmentInProgress, () => Assign(session, name, null));

        IEnumerable<ListPartitionReassignmentsResponse.OngoingPartitionReassignment> Listed() =>
            session.Call(new ListPartitionReassignmentsRequest
            {
                Topics = [new() { Name = name, PartitionIndexes = [0] }],
            }).Topics.SelectMany(topic => topic.Partitions);
    }

    private static void Elect(Session session)
    {
        _ = new SecondBroker(session);
        (string name, _) = Create(session, Second, First);
        session.Refused(ErrorCode.ElectionNotNeeded, ElectPreferred);
        Assign(session, name, [First, Second]);
        ElectPreferred();
        session.Until(() => session.Equal(First, Partition(session, name).LeaderId));

        void ElectPreferred() => session.Call(new ElectLeadersRequest { TopicPartitions = [new() { Topic = name, Partitions = [0] }] });
    }

    private static void Assign(Session session, string name, int[]? replicas) =>
        session.Call(
            new AlterPartitionReassignmentsRequest { Topics = [new() { Name = name, Partitions = [new() { Replicas = replicas }] }] });

    private static (string Name, Uuid Id) Create(Session session, params int[] replicas)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = session.Target.NewName(),
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { BrokerIds = replicas }],
        };
        var created = session.Call(new CreateTopicsRequest { Topics = [topic] }).Topics.Single();
        session.Finally(() => Topic.Delete(session, topic.Name));
        return (topic.Name, created.TopicId);
    }

    private static MetadataResponse.MetadataResponsePartition Partition(Session session, string name) =>
        session.Metadata([name]).Topics.Single().Partitions.Single();

    /// <summary>A registered and unfenced broker. Its listener accepts connections and never responds.</summary>
    private sealed class SecondBroker
    {
        private readonly Session _session;

        public SecondBroker(Session session)
        {
            _session = session;
            TcpListener listener = new(IPAddress.Loopback, 0);
            listener.Start();
            session.Finally(listener.Dispose);
            Epoch = session.Call(Registration((ushort)((IPEndPoint)listener.LocalEndpoint).Port), session.Controller).BrokerEpoch;
            session.Finally(() => session.Until(() => session.Equal(1, session.Brokers().Length)));
            session.Finally(Unregister);
            var response = Heartbeat(new() { BrokerEpoch = Epoch });
            session.Equal((true, false), (response.IsCaughtUp, response.IsFenced));
            session.Until(() => session.Same([First, Second], session.Brokers().Select(live => live.NodeId).Order()));
        }

        public long Epoch { get; }

        public BrokerHeartbeatResponse Heartbeat(BrokerHeartbeatRequest request)
        {
            (request.BrokerId, request.CurrentMetadataOffset) = (Second, QuorumScenarios.Quorum(_session).HighWatermark - 1);
            return _session.Call(request, _session.Controller);
        }

        public void Unregister() => _session.Call(new UnregisterBrokerRequest { BrokerId = Second });

        private BrokerRegistrationRequest Registration(ushort port) => new()
        {
            BrokerId = Second,
            ClusterId = FolderBroker.ClusterId,
            IncarnationId = Ids.Random(),
            Listeners = [new() { Name = "PLAINTEXT", Host = "127.0.0.1", Port = port }],
            Rack = null,
            LogDirs = [Ids.Random(), Ids.Random()],
            Features =
            [
                .. ClusterScenarios.ApiVersions(_session).SupportedFeatures.Select(feature => new BrokerRegistrationRequest.Feature
                {
                    Name = feature.Name,
                    MinSupportedVersion = feature.MinVersion,
                    MaxSupportedVersion = feature.MaxVersion,
                }),
            ],
        };
    }
}
