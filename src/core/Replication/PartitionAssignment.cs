namespace KafkaCompatBroker.Replication;

/// <summary>A partition's leader, replicas and ISR according to the metadata log.</summary>
/// <param name="Leader">Broker id of the leader, -1 when there is none.</param>
/// <param name="LeaderEpoch">Counts the changes of the leader.</param>
/// <param name="PartitionEpoch">Counts every change of this record; the version for AlterPartition.</param>
/// <param name="Replicas">Broker ids of the assigned replicas.</param>
/// <param name="Isr">Broker ids of the in-sync replicas, for which the high watermark waits.</param>
public readonly record struct PartitionAssignment(
    int Leader, int LeaderEpoch, int PartitionEpoch, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr)
{
    /// <summary>Broker ids of the replicas that are assigned to the directory LOST (KIP-858). They may not join the ISR.</summary>
    public int[] Withdrawn { get; init; } = [];
}
