using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>A group that a broker has listed, or that is known from elsewhere.</summary>
public sealed record ListedGroup(string Id, bool IsShareGroup)
{
    /// <summary>The broker that has listed it; null if none has.</summary>
    public int? Coordinator { get; init; }

    public bool HasMembers { get; init; }

    /// <summary>Whether it has offsets, and all of them in other topics than the wanted ones.</summary>
    public bool CommitsElsewhere { get; init; }

    /// <summary>False for a group that only has offsets which were committed from outside, as by a mirror.</summary>
    public bool HadMembers { get; init; }

    /// <summary>Kafka's name of the protocol: classic, consumer, share or streams. Empty before Kafka 3.8.</summary>
    public string Type { get; init; } = "";
}

/// <summary>The offsets of a group, or why they are unknown.</summary>
public sealed record FetchedGroup(IReadOnlyList<GroupOffset> Offsets, CommandFailure? Failure = null)
{
    /// <summary>Of a share group: the records that are not acknowledged, where the cluster tells that.</summary>
    public Dictionary<TopicPartition, long> Lags { get; init; } = [];

    /// <summary>Whether a commit had a leader epoch. Most consumers send one, and a mirror never does.</summary>
    public bool HasLeaderEpochs { get; init; }
}

/// <summary>Reads and sets the offsets of groups, and the start offsets of share groups.</summary>
public interface IGroupCalls
{
    /// <summary>Asks every broker. None lists a group while its coordinator moves.</summary>
    ListedGroup[] List();

    /// <summary>Offsets in an open transaction are not waited for: the committed ones before them can only repeat work.</summary>
    Dictionary<string, FetchedGroup> Fetch(IReadOnlyList<ListedGroup> groups);

    /// <summary>Those of some listed groups whose members are assigned any of some topics.</summary>
    string[] FindReaders(IReadOnlyList<ListedGroup> groups, IReadOnlySet<string> topics);

    /// <exception cref="CommandFailure">The cluster refuses it, for example because the group has members.</exception>
    void Commit(PointGroup group);
}
