namespace KafkaCompatBroker.Coordinators.Groups.Assignors;

/// <summary>
/// Gives all members the same number of partitions as far as their subscriptions allow, and moves as few as possible. Racks are ignored, as
/// in Kafka 4.4.
/// </summary>
public sealed class UniformAssignor : IGroupAssignor
{
    public const string AssignorName = "uniform";

    /// <inheritdoc/>
    public string Name => AssignorName;

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, PartitionsByTopic> Assign(AssignorGroup group)
    {
        // A fixed order breaks ties the same way on every broker.
        AssignorMember[] members = [.. group.Members.OrderBy(static member => member.MemberId, StringComparer.Ordinal)];
        return group.IsHomogeneous()
            ? UniformShares.Assign(members, group.PartitionCount)
            : new UniformBalancing(members, group.PartitionCount).Assign();
    }
}
