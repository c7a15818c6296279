namespace KafkaCompatBroker.Coordinators.Groups.Assignors;

/// <summary>A server-side assignor (KIP-848). It is stateless and deterministic.</summary>
public interface IGroupAssignor
{
    /// <summary>The name by which members and group.consumer.assignors choose it.</summary>
    string Name { get; }

    /// <summary>Assigns every partition of every subscribed topic to one member that subscribes to it.</summary>
    /// <returns>The target assignment of every member.</returns>
    IReadOnlyDictionary<string, PartitionsByTopic> Assign(AssignorGroup group);
}
