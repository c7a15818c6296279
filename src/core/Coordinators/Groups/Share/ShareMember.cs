using KafkaCompatBroker.Coordinators.Groups.Assignors;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>A member of a share group as stored in the log. Immutable.</summary>
internal sealed record ShareMember(string MemberId)
{
    public string? RackId { get; init; }

    public string ClientId { get; init; } = "";

    public string ClientHost { get; init; } = "";

    /// <summary>The subscribed topic names, sorted and distinct.</summary>
    public string[] TopicNames { get; init; } = [];

    /// <summary>Epoch of the target assignment that it has; 0 before it has joined.</summary>
    public int Epoch { get; init; }

    /// <summary>The previous epoch, which is still accepted from a member that missed the last response.</summary>
    public int PreviousEpoch { get; init; } = -1;

    public PartitionsByTopic Assigned { get; init; } = PartitionsByTopic.Empty;

    /// <summary>True when both members would have the same metadata record.</summary>
    public bool SameMetadataAs(ShareMember other) =>
        RackId == other.RackId && ClientId == other.ClientId && ClientHost == other.ClientHost && SameNamesAs(other);

    public bool SameNamesAs(ShareMember other) => TopicNames.AsSpan().SequenceEqual(other.TopicNames);
}
