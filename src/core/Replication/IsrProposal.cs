namespace KafkaCompatBroker.Replication;

/// <summary>One member of a proposed ISR.</summary>
/// <param name="BrokerEpoch">The broker epoch with which it fetched, -1 when unknown (KIP-903).</param>
public readonly record struct IsrMember(int BrokerId, long BrokerEpoch);

/// <summary>The new ISR that a leader requests with AlterPartition. A partition has at most one proposal in flight.</summary>
/// <param name="LeaderEpoch">The leader epoch in which it was made.</param>
/// <param name="PartitionEpoch">The partition epoch that it changes.</param>
/// <param name="Members">The proposed ISR; the leader's own broker epoch is left at -1.</param>
public sealed record IsrProposal(int LeaderEpoch, int PartitionEpoch, IReadOnlyList<IsrMember> Members)
{
    /// <summary>The ISR before the change.</summary>
    public IReadOnlyList<int> Before { get; init; } = [];
}
