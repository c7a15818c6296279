using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>A group that a broker has listed, or that is known from elsewhere.</summary>
public sealed record ListedGroup(string Id, bool IsShareGroup)
{
    /// <summary>The broker that has listed it; null if none has.</summary>
    public int? Coordinator { get; init; }

    public bool HasMembers { get; init; }
}

/// <summary>The offsets of a group, or why they are unknown.</summary>
public sealed record FetchedGroup(IReadOnlyList<GroupOffset> Offsets, CommandFailure? Failure = null);

/// <summary>Reads and sets the offsets of groups, and the start offsets of share groups.</summary>
public interface IGroupCalls
{
    /// <summary>Asks every broker. None lists a group while its coordinator moves.</summary>
    ListedGroup[] List();

    /// <summary>Offsets in an open transaction are not waited for: the committed ones before them can only repeat work.</summary>
    Dictionary<string, FetchedGroup> Fetch(IReadOnlyList<ListedGroup> groups);

    /// <exception cref="CommandFailure">The cluster refuses it, for example because the group has members.</exception>
    void Commit(PointGroup group);
}
