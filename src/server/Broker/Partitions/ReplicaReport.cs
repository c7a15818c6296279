using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>A snapshot of a local replica, for monitoring.</summary>
/// <param name="Name">Topic and index.</param>
/// <param name="Assignment">Leader, replicas and in-sync replicas as this broker knows them.</param>
/// <param name="IsLeader">Whether this broker leads the partition.</param>
/// <param name="InSyncMin">The minimum ISR size for a produce with acks=all.</param>
/// <param name="HighWatermark">First offset that is not committed.</param>
/// <param name="Log">The replica's log.</param>
internal readonly record struct ReplicaReport(
    TopicPartition Name, PartitionAssignment Assignment, bool IsLeader, int InSyncMin, long HighWatermark, Storage.PartitionLog Log)
{
    // Only the leader reports this, so that sums over brokers are correct.
    public bool IsUnderReplicated => IsLeader && Assignment.Isr.Count < Assignment.Replicas.Count;

    public bool IsUnderInSyncMin => IsLeader && Assignment.Isr.Count < InSyncMin;

    public bool IsAtInSyncMin => IsLeader && Assignment.Isr.Count == InSyncMin;
}
