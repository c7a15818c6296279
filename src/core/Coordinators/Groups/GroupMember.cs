namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>A member of a consumer, share or streams group as stored in the log. Immutable.</summary>
internal abstract record GroupMember(string MemberId)
{
    /// <summary>Epoch of a member that leaves, and of one whose assignment is deleted.</summary>
    public const int LeavingEpoch = -1;

    /// <summary>Epoch of a static member that has left temporarily.</summary>
    public const int StaticLeaveEpoch = -2;

    /// <summary>Epoch of the target assignment to which it was reconciled; 0 before it has joined.</summary>
    public int Epoch { get; init; }

    /// <summary>The previous epoch, which is still accepted from a member that missed the last response.</summary>
    public int PreviousEpoch { get; init; } = -1;

    /// <summary>Null unless it is a static member. Share groups have none.</summary>
    public string? InstanceId { get; init; }

    public string? RackId { get; init; }

    public string ClientId { get; init; } = "";

    public string ClientHost { get; init; } = "";

    /// <summary>True when it speaks the classic protocol, which only a consumer group allows.</summary>
    public virtual bool IsClassic => false;
}
