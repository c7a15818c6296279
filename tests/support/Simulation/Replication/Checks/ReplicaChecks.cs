using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Simulation.Replication.Nodes;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Simulation.Replication.Checks;

/// <summary>Compares the logs of brokers with the committed batches after each of their events.</summary>
internal sealed class ReplicaChecks(ClusterHistory history)
{
    private readonly Dictionary<TopicPartition, CommittedBatches> _committed = [];
    private readonly Dictionary<PartitionLog, (long HighWatermark, int Truncations)> _seen = [];
    private readonly HashSet<(int Id, TopicPartition Name)> _lostEpochs = [];

    private bool MayLose => history.Swarm.Settings.ElectsUnclean;

    public CommittedBatches Committed(TopicPartition name) =>
        _committed.TryGetValue(name, out CommittedBatches? known) ? known : _committed[name] = new CommittedBatches(name);

    public void Look(BrokerProcess broker)
    {
        foreach (TopicPartition name in history.Partitions)
        {
            if (broker.Logs.Find(name) is not { } log) continue;
            long stable = log.LastStableOffset;
            if (stable < log.LogStartOffset || stable > log.HighWatermark || log.HighWatermark > log.LogEndOffset)
            {
                throw new InvariantViolation("OffsetsInOrder", Picture(broker, log));
            }

            (long HighWatermark, int Truncations) seen = _seen.GetValueOrDefault(log);
            if (MayLose || seen == (log.HighWatermark, log.Truncations)) continue;
            _seen[log] = (log.HighWatermark, log.Truncations);
            if (history.Tell is not null) broker.Tell($"{Picture(broker, log)}");
            CommittedBatches committed = Committed(name);
            long known = committed.End;
            long from = Math.Max(seen.HighWatermark, log.Tier.LocalStartOffset);
            foreach (BatchFacts batch in BatchFacts.In(log, from, log.HighWatermark, committed))
            {
                committed.Confirm(broker.Id, batch);
            }

            if (committed.End > known && history.Swarm.Settings.Flushes) CheckDurable(name);
            if (committed.End > known || seen.Truncations != log.Truncations) CheckCandidates(name);
        }
    }

    /// <summary>
    /// Every replica that may be elected has all committed batches. The leader waits for all of them that are in the ISR.
    /// </summary>
    public void CheckCandidates(TopicPartition name)
    {
        if (MayLose) return;
        PartitionImage placement = history.Metadata.Placement(name);
        CommittedBatches committed = Committed(name);
        foreach (int id in (int[])[.. placement.Isr, .. placement.EligibleLeaderReplicas])
        {
            if (history.Metadata.Registered(id) is { } broker && !Holds(broker.Logs.Find(name), committed)
                && !AwaitsEpochs(id, broker.Logs.Find(name), committed.End))
            {
                throw new InvariantViolation("CandidateComplete", $"{name} is committed to {committed.End}, but not on {id}");
            }
        }

        // The next power loss must leave a replica that has all committed batches.
        int candidates = placement.Isr.Length + placement.EligibleLeaderReplicas.Length;
        if (candidates < history.Swarm.Settings.MinInSync && !history.Metadata.HasDoubted)
        {
            throw new InvariantViolation("EnoughCandidates", $"{name} has {candidates}, although no broker has lost anything");
        }

        if (history.Serving(placement.Leader) is not { } leader || leader.Find(name) is not { } partition) return;
        PartitionView view = partition.View(placement.LeaderEpoch, mustLead: true, ReadLimit.LogEnd);
        if (view.Error == ErrorCode.None && !placement.Isr.All(id => view.InSync.Contains(id) || leader.Proposer.IsProposed(partition, id)))
        {
            throw new InvariantViolation("QuorumSuperset", $"the leader of {name} waits for {string.Join(',', view.InSync)} only");
        }
    }

    /// <summary>A broker has loaded its logs.</summary>
    public void Recovered(BrokerProcess broker)
    {
        foreach (TopicPartition name in history.Partitions)
        {
            if (broker.Logs.Find(name) is not { } log) continue;
            bool wasComplete = history.Metadata.Placement(name).Isr.Contains(broker.Id);
            history.Note(Situation.CommittedRecordsLostWithPower, wasComplete && !Holds(log, Committed(name)));
            CheckDerivedState(broker, log);
        }
    }

    /// <summary>Describes why the cluster has not converged; null when it has.</summary>
    public string? FindUnconverged()
    {
        foreach (TopicPartition name in history.Partitions)
        {
            PartitionImage placement = history.Metadata.Placement(name);
            if (placement.IsReassigning || placement.Isr.Length < placement.Replicas.Length) return $"{name} lacks in-sync replicas";
            long? end = history.Serving(placement.Leader)?.Find(name)?.Log.LogEndOffset;
            foreach (int id in placement.Replicas)
            {
                if (history.Serving(id) is not { IsStopping: false } broker || broker.Find(name)?.Log is not { } log)
                {
                    return $"{name} is not served by {id}";
                }

                if (log.LogEndOffset != end || log.LastStableOffset != end) return Picture(broker, log);
            }
        }

        return null;
    }

    /// <summary>Replicas are equal, and nothing that was committed is missing.</summary>
    public void CheckConverged()
    {
        _lostEpochs.Clear();
        foreach (TopicPartition name in history.Partitions)
        {
            CheckCandidates(name);
            foreach (BrokerProcess broker in history.Metadata.Placement(name).Replicas.Select(id => history.Serving(id)!))
            {
                PartitionLog log = broker.Logs.Find(name)!;
                if (log.LogStartOffset > 0 && !history.Swarm.DeletesRecords) throw new InvariantViolation("Lost", Picture(broker, log));
                foreach (BatchFacts batch in CheckDerivedState(broker, log)) Committed(name).Confirm(broker.Id, batch);
            }
        }
    }

    // With flush.messages=1 a batch is committed only when it is on the devices of all in-sync replicas.
    private void CheckDurable(TopicPartition name)
    {
        // A start takes its recovery point from the checkpoint, which names the last offset of a synced batch instead of the next.
        BatchFacts last = Committed(name).All[^1];
        long syncedEnd = Math.Max(last.Offset + 1, last.NextOffset - 1);
        foreach (int id in history.Metadata.Placement(name).Isr)
        {
            if (history.Metadata.Registered(id)?.Logs.Find(name)?.RecoveryPoint < syncedEnd)
            {
                throw new InvariantViolation("Durable", $"{name} is committed to {Committed(name).End}, but not synced on {id}");
            }
        }
    }

    public static bool Holds(PartitionLog? log, CommittedBatches committed) =>
        committed.At(committed.End - 1) is not { } last
        || (log?.LogEndOffset >= committed.End && (log.LogStartOffset >= committed.End || log.EpochOf(committed.End - 1) == last.Epoch));

    /// <summary>
    /// A former leader's uncommitted batches make its log look the most recent. When the last leader's log is gone too, nothing shows that
    /// it lacks committed batches. That is a known limit in docs/reference/durability.md.
    /// </summary>
    public static bool WinsWrongly(PartitionLog? log, CommittedBatches committed) =>
        log is not null && !Holds(log, committed) && log.EpochOf(log.LogEndOffset - 1) > committed.All[^1].Epoch;

    public void LostEpochs(int id, TopicPartition name) => _lostEpochs.Add((id, name));

    // A replica that has lost its epoch file does not know the epochs of remote records until it has read the remote log metadata.
    private bool AwaitsEpochs(int id, PartitionLog? log, long end) =>
        log is not null && _lostEpochs.Contains((id, log.TopicPartition)) && log.Tier.LocalStartOffset >= end && log.EpochOf(end - 1) < 0;

    // What a log knows of producers is what its batches say, however it came to know it.
    private List<BatchFacts> CheckDerivedState(BrokerProcess broker, PartitionLog log)
    {
        List<BatchFacts> batches = [.. BatchFacts.In(log, log.Tier.LocalStartOffset, log.LogEndOffset, Committed(log.TopicPartition))];
        CheckProducers(broker, log, batches);
        return batches;
    }

    public static void CheckProducers(BrokerProcess broker, PartitionLog log, List<BatchFacts> batches)
    {
        ProducerRecord[] known = log.Producers.Active();
        foreach (BatchFacts last in batches.Where(batch => batch.ProducerId >= 0).Reverse().DistinctBy(batch => batch.ProducerId))
        {
            ProducerRecord producer = Array.Find(known, producer => producer.ProducerId == last.ProducerId);
            bool isRight = producer.ProducerEpoch == last.ProducerEpoch
                && (last.Sequence < 0 || producer.LastSequence == last.LastSequence)
                && log.Producers.HasOngoingTransaction(last.ProducerId) == (last.IsTransactional && last.Marker is null);
            if (!isRight) throw new InvariantViolation("ProducerState", $"{Picture(broker, log)} knows {producer} after {last}");
        }
    }

    private static string Picture(BrokerProcess broker, PartitionLog log) =>
        $"{log.TopicPartition} on {broker.Id} [{log.LogStartOffset}, {log.LastStableOffset}, {log.HighWatermark}, {log.LogEndOffset})";
}
