namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>One member of a consumer group as stored in the log. Immutable.</summary>
internal sealed record ConsumerMember(string MemberId) : GroupMember(MemberId)
{
    public MemberState State { get; init; }

    /// <summary>How long it may take to revoke partitions; -1 when it has not sent a value.</summary>
    public int RebalanceTimeoutMs { get; init; } = -1;

    /// <summary>The subscribed topic names, sorted and distinct.</summary>
    public string[] TopicNames { get; init; } = [];

    /// <summary>Regular expression to which it subscribes; empty for none.</summary>
    public string TopicRegex { get; init; } = "";

    /// <summary>Its preferred server-side assignor; null for none.</summary>
    public string? Assignor { get; init; }

    /// <summary>The partitions assigned to it.</summary>
    public OwnedPartitions Assigned { get; init; } = OwnedPartitions.None;

    /// <summary>The partitions that it must revoke but may still consume.</summary>
    public OwnedPartitions PendingRevocation { get; init; } = OwnedPartitions.None;

    /// <summary>Null unless it speaks the classic protocol.</summary>
    public ClassicMembership? Classic { get; init; }

    public override bool IsClassic => Classic is not null;

    public bool HasRegex => TopicRegex.Length > 0;

    /// <summary>Puts names into the form of <see cref="TopicNames"/>.</summary>
    public static string[] Normalize(IEnumerable<string> names) =>
        [.. names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    public bool IsReconciledTo(int epoch) => State == MemberState.Stable && Epoch == epoch;

    /// <summary>The member in a new epoch; the present one becomes the previous one, even when it is the same.</summary>
    public ConsumerMember MoveTo(int epoch) => this with { PreviousEpoch = Epoch, Epoch = epoch };

    public bool SameNamesAs(ConsumerMember other) => TopicNames.AsSpan().SequenceEqual(other.TopicNames);

    /// <summary>True when both members would have the same metadata record.</summary>
    public bool SameMetadataAs(ConsumerMember other) =>
        InstanceId == other.InstanceId && RackId == other.RackId && RebalanceTimeoutMs == other.RebalanceTimeoutMs
            && ClientId == other.ClientId &&
        ClientHost == other.ClientHost && TopicRegex == other.TopicRegex && Assignor == other.Assignor && SameNamesAs(other) &&
        (Classic is null ? other.Classic is null : Classic.SameAs(other.Classic));

    /// <summary>True when both members would have the same current assignment record.</summary>
    public bool SameAssignmentAs(ConsumerMember other) =>
        Epoch == other.Epoch && PreviousEpoch == other.PreviousEpoch && State == other.State &&
        Assigned.SameAs(other.Assigned) && PendingRevocation.SameAs(other.PendingRevocation);
}
