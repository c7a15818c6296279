using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>How a consumer takes part in its group. The defaults are those of Apache Kafka's consumer.</summary>
public sealed record MemberSettings(string Group)
{
    /// <summary>Whether the coordinator divides the partitions (group.protocol=consumer), not one of the members.</summary>
    public bool UsesConsumerProtocol { get; init; }

    /// <summary>Makes the member static: it keeps its partitions while it restarts.</summary>
    public string? InstanceId { get; init; }

    public int SessionTimeoutMs { get; init; } = 45_000;

    public int RebalanceTimeoutMs { get; init; } = 300_000;

    public int HeartbeatMs { get; init; } = 3_000;

    /// <summary>For the classic protocol: names of <see cref="ClassicAssignors"/>, the preferred one first.</summary>
    public IReadOnlyList<string> Assignors { get; init; } = [ClassicAssignors.Range, ClassicAssignors.CooperativeSticky];

    /// <summary>For the consumer protocol; null leaves the choice to the coordinator.</summary>
    public string? ServerAssignor { get; init; }
}

/// <summary>A member of a group. The caller calls <see cref="Maintain"/> in its poll loop. For one thread.</summary>
public abstract class GroupMember
{
    /// <summary>Raised while partitions are still this member's: the last moment to commit.</summary>
    public event Action<IReadOnlyList<TopicPartition>>? Revoking;

    /// <summary>Raised after each new assignment, with the partitions that it added.</summary>
    public event Action<IReadOnlyList<TopicPartition>>? PartitionsAssigned;

    public string Id { get; protected set; } = "";

    /// <summary>The member's epoch, or the generation of a classic group.</summary>
    public int Epoch { get; protected set; }

    /// <summary>The partitions assigned to this member.</summary>
    public IReadOnlyList<TopicPartition> Assigned { get; private set; } = [];

    /// <summary>Joins the group when necessary, sends a heartbeat when one is due, and applies a new assignment.</summary>
    /// <param name="topics">The subscribed topics.</param>
    public abstract void Maintain(string[] topics);

    /// <summary>Sends a heartbeat when one is due. The assignment stays until the next <see cref="Maintain"/>.</summary>
    public abstract void HeartbeatIfDue(string[] topics);

    /// <summary>After <see cref="Maintain"/>: whether the member has all the partitions that the group means to give it.</summary>
    public virtual bool HasFullAssignment() => true;

    public abstract void Leave();

    protected void Revoke(IReadOnlyList<TopicPartition> partitions)
    {
        if (partitions.Count == 0) return;
        Revoking?.Invoke(partitions);
        Assigned = [.. Assigned.Except(partitions)];
    }

    protected void Take(IReadOnlyList<TopicPartition> partitions)
    {
        Revoke([.. Assigned.Except(partitions)]);
        TopicPartition[] added = [.. partitions.Except(Assigned)];
        Assigned = partitions;
        PartitionsAssigned?.Invoke(added);
    }
}
