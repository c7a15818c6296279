namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>A group's state and committed offsets, for monitoring.</summary>
/// <param name="Kind">Which protocol its members speak.</param>
/// <param name="StateName">State as ListGroups shows it.</param>
/// <param name="MemberCount">Members now.</param>
/// <param name="Offsets">What it has committed, topic by topic.</param>
public sealed record GroupProgress(
    string GroupId, GroupKind Kind, string StateName, int MemberCount, IReadOnlyList<CommittedPosition> Offsets);

/// <summary>A group's committed offset for one partition.</summary>
/// <param name="Offset">The committed offset.</param>
public readonly record struct CommittedPosition(string Topic, int Partition, long Offset);
