namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>A member of a streams group (one thread of an application) as stored in the log. Immutable.</summary>
internal sealed record StreamsMember(string MemberId) : GroupMember(MemberId)
{
    public StreamsMemberState State { get; init; } = StreamsMemberState.Stable;

    /// <summary>How long it may take to revoke tasks; -1 when it has not sent a value.</summary>
    public int RebalanceTimeoutMs { get; init; } = -1;

    /// <summary>Epoch of the topology that it runs; -1 when it has not sent one.</summary>
    public int TopologyEpoch { get; init; } = -1;

    /// <summary>Members of one process share the state on its disk.</summary>
    public string ProcessId { get; init; } = "";

    /// <summary>Its endpoint for interactive queries; null when it has none.</summary>
    public (string Host, ushort Port)? Endpoint { get; init; }

    /// <summary>Its client tags, by which standby tasks are spread; sorted by key.</summary>
    public ClientTags Tags { get; init; } = ClientTags.None;

    /// <summary>The tasks assigned to it.</summary>
    public StreamsTasks Assigned { get; init; } = StreamsTasks.None;

    /// <summary>The tasks that it must revoke but may still run.</summary>
    public StreamsTasks PendingRevocation { get; init; } = StreamsTasks.None;

    /// <summary>True for one that has never been in the group, not even under another id.</summary>
    public bool IsNew => Epoch == 0 && PreviousEpoch == -1;

    public bool IsReconciledTo(int epoch) => State == StreamsMemberState.Stable && Epoch == epoch;

    /// <summary>The member in a new epoch; the present one becomes the previous one, even when it is the same.</summary>
    public StreamsMember MoveTo(int epoch) => this with { PreviousEpoch = Epoch, Epoch = epoch };

    /// <summary>True when the task is assigned to it in any role or is pending revocation.</summary>
    public bool Holds(AssignedTask task) => Assigned.Has(task) || PendingRevocation.Has(task);

    /// <summary>True when both members would have the same metadata record.</summary>
    public bool SameMetadataAs(StreamsMember other) =>
        InstanceId == other.InstanceId && RebalanceTimeoutMs == other.RebalanceTimeoutMs && ClientId == other.ClientId
            && ClientHost == other.ClientHost && Endpoint == other.Endpoint && SameAssignmentInputsAs(other);

    /// <summary>True when both members are equal in every field that affects the assignment.</summary>
    public bool SameAssignmentInputsAs(StreamsMember other) =>
        TopologyEpoch == other.TopologyEpoch && RackId == other.RackId && ProcessId == other.ProcessId && Tags.Equals(other.Tags);

    /// <summary>True when both members would have the same current assignment record.</summary>
    public bool SameAssignmentAs(StreamsMember other) =>
        Epoch == other.Epoch && PreviousEpoch == other.PreviousEpoch && State == other.State && Assigned == other.Assigned
            && PendingRevocation == other.PendingRevocation;
}
