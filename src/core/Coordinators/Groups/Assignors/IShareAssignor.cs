using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Assignors;

/// <summary>
/// An assignor for share groups (KIP-932), in which a partition may have many members. It is stateless and deterministic.
/// </summary>
public interface IShareAssignor
{
    /// <summary>The name by which group.share.assignors chooses it.</summary>
    string Name { get; }

    /// <summary>Assigns every partition of every subscribed topic to members that subscribe to it.</summary>
    /// <returns>The target assignment of every member.</returns>
    IReadOnlyDictionary<string, PartitionsByTopic> Assign(ShareAssignorGroup group);
}

/// <summary>A share group whose partitions are to be assigned.</summary>
/// <param name="Members">All members, in any order.</param>
/// <param name="Partitions">The partitions of a topic that can be shared now, ascending.</param>
public sealed record ShareAssignorGroup(IReadOnlyList<AssignorMember> Members, Func<Uuid, IReadOnlyList<int>> Partitions);
