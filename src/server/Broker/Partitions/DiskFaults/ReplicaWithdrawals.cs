using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>
/// Tracks this broker's faulty replicas. <see cref="DiskFaultDriver"/> assigns a replica that should withdraw to the directory LOST
/// (KIP-858). If the controller agrees, as Apache Kafka's always does, it removes the replica from the ISR. The replica does not fetch
/// until it is assigned to its real directory again. Thread-safe. No method waits for a disk, and nothing is persisted.
/// </summary>
public sealed class ReplicaWithdrawals(PartitionHost host, TimeProvider time, ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TopicIdPartition, ReplicaWithdrawal> _replicas = [];

    /// <summary>A fault was reported or the decision about these replicas changed. Raised without a lock; must not block.</summary>
    public event Action<IReadOnlyList<TopicIdPartition>>? Changed;

    /// <summary>This broker has learned that it was replaced as the leader of a partition. Must not block.</summary>
    public event Action<Partition>? HandedOver;

    /// <summary>False when <see cref="Review"/> has nothing to do.</summary>
    public bool NeedsReview
    {
        get
        {
            lock (_lock) return _replicas.Count > 0;
        }
    }

    private long NowMs => time.MonotonicMs();

    /// <summary>Reports a fault. The replica withdraws at once if the partition can do without it, otherwise as soon as it can.</summary>
    public void Report(TopicIdPartition id, ReplicaFaults fault) => Report([id], fault);

    /// <summary>Reports a fault of several replicas.</summary>
    public void Report(IReadOnlyList<TopicIdPartition> ids, ReplicaFaults fault)
    {
        List<TopicIdPartition>? changed = null;
        lock (_lock)
        {
            foreach (TopicIdPartition id in ids)
            {
                if (!_replicas.TryGetValue(id, out ReplicaWithdrawal? replica)) _replicas[id] = replica = new();
                if (replica.Faults.HasFlag(fault)) continue;
                replica.Report(fault);
                changed ??= [];
                if (Decide(host.Image, id, replica, NowMs)) changed.Add(id);
            }
        }

        if (changed is not null) Changed?.Invoke(changed);
    }

    /// <summary>Clears a fault. The replica returns with a later <see cref="Review"/>.</summary>
    public void Clear(TopicIdPartition id, ReplicaFaults fault)
    {
        lock (_lock) _replicas.GetValueOrDefault(id)?.Clear(fault);
    }

    /// <summary>The replicas that have a fault now.</summary>
    public TopicIdPartition[] WithFault(ReplicaFaults fault)
    {
        lock (_lock) return _replicas.Where(replica => replica.Value.Faults.HasFlag(fault)).ToArray(static replica => replica.Key);
    }

    /// <summary>Whether a replica should be out of the ISR now.</summary>
    public bool ShouldLeaveIsr(TopicIdPartition id)
    {
        lock (_lock) return _replicas.GetValueOrDefault(id) is { ShouldLeaveIsr: true };
    }

    /// <summary>Re-evaluates every replica. Called after a metadata change, and about once a second.</summary>
    public void Review()
    {
        List<TopicIdPartition>? changed = null;
        List<Partition>? handedOver = null;
        lock (_lock)
        {
            long nowMs = NowMs;
            foreach ((TopicIdPartition id, ReplicaWithdrawal replica) in _replicas)
            {
                bool wasLeader = replica.IsLeader;
                if (Decide(host.Image, id, replica, nowMs)) (changed ??= []).Add(id);
                if (wasLeader && !replica.IsLeader && Find(id) is { } partition)
                {
                    WithdrawalLog.HandedOver(logger, partition.Name, host.BrokerId, replica.Faults);
                    (handedOver ??= []).Add(partition);
                }

                if (replica.CanBeDiscarded) _replicas.Remove(id);
            }
        }

        handedOver?.ForEach(partition => HandedOver?.Invoke(partition));
        if (changed is not null) Changed?.Invoke(changed);
    }

    /// <summary>Whether an image does not show a withdrawal yet, or shows a faulty leader that the controller may have replaced.</summary>
    public bool MayBeOutdated(MetadataImage image)
    {
        lock (_lock)
        {
            foreach ((TopicIdPartition id, ReplicaWithdrawal replica) in _replicas)
            {
                if (image.Topic(id.TopicId)?.Partition(id.Partition) is not { } placement) continue;
                if (replica.ShouldLeaveIsr && placement.Isr.Contains(host.BrokerId)) return true;
                if (replica.Faults == ReplicaFaults.MissedTombstones) continue;
                if (placement.Leader == host.BrokerId && EarlyLeave.WritingOthers(image, placement, host.BrokerId).Length > 0) return true;
            }

            return false;
        }
    }

    /// <summary>
    /// Called when another broker reports a new leader of a partition, in an epoch that the local metadata does not have yet.
    /// </summary>
    public void Superseded(TopicIdPartition id, int leaderEpoch)
    {
        if (Find(id) is { } partition && partition.Report().IsLeader) EndLeadership(partition, leaderEpoch - 1);
    }

    /// <summary>Called when the controller has removed a replica from the ISR.</summary>
    /// <param name="id">The replica.</param>
    /// <param name="leaderEpoch">The epoch in which this broker led when the request was sent; -1 when it did not.</param>
    public void Accepted(TopicIdPartition id, int leaderEpoch)
    {
        Partition? partition = Find(id);
        lock (_lock)
        {
            if (_replicas.GetValueOrDefault(id) is { ShouldLeaveIsr: true } replica && partition is { IsWithdrawn: false })
            {
                partition.IsWithdrawn = true;
                WithdrawalLog.Withdrawn(logger, partition.Name, host.BrokerId, replica.Faults);
            }
        }

        if (partition is not null && leaderEpoch >= 0) EndLeadership(partition, leaderEpoch);
    }

    /// <summary>Called when the controller keeps a replica in the ISR because too few others are known to write.</summary>
    public void Refused(TopicIdPartition id)
    {
        lock (_lock)
        {
            if (_replicas.GetValueOrDefault(id) is not { ShouldLeaveIsr: true } replica) return;
            replica.Refused(NowMs);
            Returned(id, replica);
        }

        Changed?.Invoke([id]);
    }

    /// <summary>Takes the controller's response for the directory LOST, and the image under which the request was made.</summary>
    internal void Decided(AssignReplicasToDirsResponse.DirectoryData lost, MetadataImage imageAtRequest)
    {
        foreach (AssignReplicasToDirsResponse.TopicData topic in lost.Topics)
        {
            foreach (AssignReplicasToDirsResponse.PartitionData partition in topic.Partitions)
            {
                TopicIdPartition id = new(topic.TopicId, partition.PartitionIndex);
                PartitionImage? before = imageAtRequest.Topic(id.TopicId)?.Partition(id.Partition);
                if (partition.ErrorCode == ErrorCode.None) Accepted(id, before?.Leader == host.BrokerId ? before.LeaderEpoch : -1);
                else Refused(id);
            }
        }
    }

    private void EndLeadership(Partition partition, int leaderEpoch)
    {
        partition.EndLeadership(leaderEpoch);
        HandedOver?.Invoke(partition);
    }

    private bool Decide(MetadataImage image, TopicIdPartition id, ReplicaWithdrawal replica, long nowMs)
    {
        TopicImage? topic = image.Topic(id.TopicId);
        if (topic?.Partition(id.Partition) is not { } placement || !placement.Replicas.Contains(host.BrokerId))
        {
            // The replica may be newer than the image; otherwise it was deleted or moved away.
            if (Find(id) is null) _replicas.Remove(id);
            return false;
        }

        // Before metadata.version 3.7 a replica cannot be assigned to LOST, so it never finds enough others.
        bool canLeave = RecordVersions.KeepsDirectories(image.MetadataVersion);
        WithdrawalFacts facts = new(
            IsLeader: placement.Leader == host.BrokerId,
            OthersInSync: placement.Isr.Count(member => member != host.BrokerId),
            OthersWriting: canLeave ? EarlyLeave.WritingOthers(image, placement, host.BrokerId).Length : 0,
            InSyncRequired: Find(id)?.Report().InSyncMin ?? 1,
            IsCheckedByController: host.IsControllerOwn());
        if (!replica.Decide(facts, nowMs)) return false;
        if (!replica.ShouldLeaveIsr) Returned(id, replica);
        return true;
    }

    private void Returned(TopicIdPartition id, ReplicaWithdrawal replica)
    {
        if (Find(id) is not { IsWithdrawn: true } partition) return;
        partition.IsWithdrawn = false;
        if (replica.Faults == ReplicaFaults.None) WithdrawalLog.Returns(logger, partition.Name, host.BrokerId);
        else WithdrawalLog.ReturnsDespiteFaults(logger, partition.Name, host.BrokerId, replica.Faults);
    }

    private Partition? Find(TopicIdPartition id)
    {
        host.Find(id.TopicId, id.Partition, out Partition? partition);
        return partition;
    }
}
