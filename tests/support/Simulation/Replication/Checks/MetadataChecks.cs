using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Checks;

/// <summary>Looks at each change that the controllers commit.</summary>
internal sealed class MetadataChecks(ClusterHistory history)
{
    private readonly Dictionary<Uuid, long> _previousEpochs = [];
    private readonly HashSet<(int Broker, long Epoch)> _named = [];

    /// <summary>The newest image that any controller has.</summary>
    public MetadataImage Image { get; private set; } = MetadataImage.Empty;

    /// <summary>Whether any broker registered again without proving that it kept all data of its previous run.</summary>
    public bool HasDoubted { get; private set; }

    public PartitionImage Placement(TopicPartition name) => Image.Topic(name.Topic)!.Partitions[name.Partition];

    /// <summary>The process of a broker, if it is the one that the controllers know.</summary>
    public BrokerProcess? Registered(int id) =>
        history.Machines[id].Running is { } broker && broker.Epoch == Image.Brokers[id].Epoch ? broker : null;

    public bool IsInSyncEverywhere(BrokerProcess broker) => Registered(broker.Id) == broker
        && history.Partitions.Select(Placement).All(
            placement => placement.Isr.Contains(broker.Id) || !placement.Replicas.Contains(broker.Id));

    public void Registers(BrokerRegistrationRequest request)
    {
        _previousEpochs[request.IncarnationId] = request.PreviousBrokerEpoch;

        // Of two starts that name the same epoch only the first is believed.
        HasDoubted |= !_named.Add((request.BrokerId, request.PreviousBrokerEpoch));
    }

    public void RollBackTo(MetadataImage image) => (Image, HasDoubted) = (image, true);

    public void Committed(Actor controller, MetadataImage image)
    {
        if (image.Offset <= Image.Offset) return;
        (MetadataImage before, Image) = (Image, image);
        foreach (TopicPartition name in history.Partitions)
        {
            if (before.Topic(name.Topic)?.Partition(name.Partition) is not { } old || IsSame(old, Placement(name))) continue;
            if (history.Tell is not null) controller.Tell($"{name} {Picture(Placement(name))}");
            CheckChange(name, old, Placement(name));
            CheckWithdrawals(name, old, Placement(name));
            history.Replicas.CheckCandidates(name);
        }

        foreach (BrokerImage old in before.Brokers.Values)
        {
            BrokerImage now = image.Brokers[old.Id];
            if (!ReferenceEquals(old, now)) controller.Tell($"broker {now.Id} in epoch {now.Epoch}, active: {now.IsActive}");
            if (now.IncarnationId != old.IncarnationId) CheckRegistration(before, old, now);
        }
    }

    private static bool IsSame(PartitionImage old, PartitionImage now) =>
        old.PartitionEpoch == now.PartitionEpoch && old.Leader == now.Leader && old.Isr.SequenceEqual(now.Isr);

    private static bool MayLead(PartitionImage placement, int id) =>
        placement.Isr.Contains(id) || placement.EligibleLeaderReplicas.Contains(id);

    private void CheckChange(TopicPartition name, PartitionImage old, PartitionImage now)
    {
        bool isElection = now.Leader != old.Leader;
        if (now.PartitionEpoch <= old.PartitionEpoch || now.LeaderEpoch < old.LeaderEpoch + (isElection ? 1 : 0))
        {
            throw new InvariantViolation("EpochsGrow", $"{name} goes from {Picture(old)} to {Picture(now)}");
        }

        history.Note(Situation.Reassigned, old.IsReassigning && !now.IsReassigning);
        history.Note(Situation.EligibleReplicaElected, old.EligibleLeaderReplicas.Contains(now.Leader));
        history.Note(Situation.LastKnownLeaderElected, old.LastKnownElr.Contains(now.Leader) && !MayLead(old, now.Leader));
    }

    // Apache Kafka would keep a slow replica in the ISR for now, so a withdrawal must never bring the partition near a single copy.
    private void CheckWithdrawals(TopicPartition name, PartitionImage old, PartitionImage now)
    {
        foreach (int id in old.Isr.Where(id => IsWithdrawn(now, id) && !IsWithdrawn(old, id)))
        {
            history.Note(Situation.ReplicaWithdrew);
            if (old.Isr.Length - 1 < Math.Max(2, history.Swarm.Settings.MinInSync))
            {
                throw new InvariantViolation("EnoughCopies", $"{id} withdraws from {name}, which is {Picture(old)}");
            }
        }

        bool hasHandedOver = now.Leader != old.Leader && now.Isr.Contains(old.Leader) && Image.ConditionOf(old.Leader).IsFaulty();
        history.Note(Situation.LeaderHandedOverInSync, hasHandedOver);
        history.Note(
            Situation.LongerLogElected,
            !history.Swarm.Settings.ElectsUnclean && now.Leader >= 0 && !MayLead(old, now.Leader) && old.LastKnownElr is [var last]
                && last != now.Leader);
    }

    private static bool IsWithdrawn(PartitionImage placement, int id) =>
        Array.IndexOf(placement.Replicas, id) is >= 0 and var at && placement.Directories[at] == Uuid.LostDirectory;

    // The last replica standing: a broker that cannot prove its previous epoch must not lead; one that can stays eligible.
    private void CheckRegistration(MetadataImage before, BrokerImage old, BrokerImage now)
    {
        if (now.Epoch <= old.Epoch) throw new InvariantViolation("EpochsGrow", $"broker {now.Id} goes from {old.Epoch} to {now.Epoch}");
        bool vouches = _previousEpochs[now.IncarnationId] == old.Epoch;
        foreach (TopicPartition name in history.Partitions)
        {
            bool wasEligible = before.Topic(name.Topic)!.Partitions[name.Partition].EligibleLeaderReplicas.Contains(now.Id);
            history.Note(Situation.EligibleReplicaDoubted, wasEligible && !vouches);
            if (MayLead(Placement(name), now.Id) ? !vouches : vouches && wasEligible)
            {
                throw new InvariantViolation("LastReplica", $"{now.Id} vouches: {vouches}; {name} is {Picture(Placement(name))}");
            }
        }
    }

    private static string Picture(PartitionImage placement) =>
        $"leader {placement.Leader}@{placement.LeaderEpoch}/{placement.PartitionEpoch} of {string.Join(',', placement.Replicas)}, "
        + $"in sync [{string.Join(',', placement.Isr)}], eligible [{string.Join(',', placement.EligibleLeaderReplicas)}]";
}
