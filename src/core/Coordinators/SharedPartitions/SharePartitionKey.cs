using System.Globalization;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.SharedPartitions;

/// <summary>
/// Identifies a share-partition, for which the share coordinator keeps state: one partition as one share group sees it (KIP-932).
/// </summary>
public readonly record struct SharePartitionKey(string GroupId, Uuid TopicId, int Partition)
{
    /// <summary>The key that FindCoordinator takes; its hash says which partition of <c>__share_group_state</c> holds the state.</summary>
    public string CoordinatorKey => string.Create(CultureInfo.InvariantCulture, $"{GroupId}:{TopicId}:{Partition}");
}
