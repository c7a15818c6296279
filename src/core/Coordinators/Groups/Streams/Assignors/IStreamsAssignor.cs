namespace KafkaCompatBroker.Coordinators.Groups.Streams.Assignors;

/// <summary>Decides which member of a streams group does which task (KIP-1357).</summary>
internal interface IStreamsAssignor
{
    /// <summary>Name in group.streams.assignors.</summary>
    string Name { get; }

    /// <summary>Gives every active task to one member, and standby tasks to members of other processes while there are some.</summary>
    /// <returns>The target assignment of each member, by member id.</returns>
    IReadOnlyDictionary<string, StreamsTasks> Assign(StreamsAssignorGroup group);
}

/// <summary>A group whose tasks are to be assigned.</summary>
/// <param name="Members">All members, in any order.</param>
/// <param name="Parts">Subtopologies by their ids.</param>
/// <param name="StandbyCount">Number of standby replicas of each task's state.</param>
/// <param name="RackTags">Keys of the client tags in which the processes that keep the same state are to differ.</param>
internal sealed record StreamsAssignorGroup(
    IReadOnlyList<StreamsAssignorMember> Members, IReadOnlyDictionary<string, ResolvedSubtopology> Parts, int StandbyCount,
    IReadOnlyList<string> RackTags);

/// <summary>A member as an assignor sees it.</summary>
/// <param name="ProcessId">Members of one process share the state on its disk.</param>
/// <param name="Tags">Its client tags.</param>
/// <param name="Present">Its previous target assignment.</param>
/// <param name="Restored">Offsets up to which it has state on its disk.</param>
internal sealed record StreamsAssignorMember(
    string MemberId, string ProcessId, ClientTags Tags, StreamsTasks Present, TaskOffsets Restored);
