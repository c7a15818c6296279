using KafkaCompatBroker.Coordinators.Groups.Assignors;

namespace KafkaCompatBroker.Coordinators.Groups.Share;

/// <summary>A member of a share group as stored in the log. Immutable.</summary>
internal sealed record ShareMember(string MemberId) : GroupMember(MemberId)
{
    /// <summary>The subscribed topic names, sorted and distinct.</summary>
    public string[] TopicNames { get; init; } = [];

    public PartitionsByTopic Assigned { get; init; } = PartitionsByTopic.Empty;

    public bool IsSubscribedTo(string topic) => Array.BinarySearch(TopicNames, topic, StringComparer.Ordinal) >= 0;

    /// <summary>True when both members would have the same metadata record.</summary>
    public bool SameMetadataAs(ShareMember other) =>
        RackId == other.RackId && ClientId == other.ClientId && ClientHost == other.ClientHost && SameNamesAs(other);

    public bool SameNamesAs(ShareMember other) => TopicNames.AsSpan().SequenceEqual(other.TopicNames);
}
