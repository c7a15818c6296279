namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>The state of a classic group. The names are those that ListGroups returns.</summary>
internal enum ClassicGroupState
{
    /// <summary>No members; offsets may remain.</summary>
    Empty,

    /// <summary>The coordinator waits for the members to rejoin.</summary>
    PreparingRebalance,

    /// <summary>All members have joined; the coordinator waits for the leader's assignment.</summary>
    CompletingRebalance,

    /// <summary>Every member has its assignment.</summary>
    Stable,
}
