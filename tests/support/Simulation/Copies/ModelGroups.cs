using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>The groups of a <see cref="ModelCluster"/>.</summary>
internal sealed class ModelGroups(ModelCluster cluster) : IGroupCalls
{
    public const string Share = "workers";

    private string? _moving;
    private int _listingsMissed;
    private long _elections;

    public event Action? Committed;

    public Dictionary<(string Group, TopicPartition Partition), long> Offsets { get; } = [];

    /// <summary>The topic of each group that has members.</summary>
    public Dictionary<string, string> Members { get; } = [];

    /// <summary>The share group has acknowledged all below this offset. As in Kafka, its start offset follows later.</summary>
    public long Acknowledged { get; set; }

    public ListedTopic Topic => new(TopicName.GroupMetadata, new(2, 2), 1, 1, null) { LeaderEpochs = _elections };

    /// <summary>Each of the next listings asks the new coordinator just before an election, and the old one just after.</summary>
    public void MoveCoordinator(string group, int times)
    {
        _moving = group;
        _listingsMissed = times;
    }

    public ListedGroup[] List()
    {
        cluster.Request();
        if (_listingsMissed-- > 0) _elections++;
        else _moving = null;
        return Offsets.Keys.Select(static key => key.Group).Union(Members.Keys).Where(id => id != _moving)
            .ToArray(id => new ListedGroup(id, id == Share) { Coordinator = 1, HasMembers = Members.ContainsKey(id) });
    }

    public Dictionary<string, FetchedGroup> Fetch(IReadOnlyList<ListedGroup> groups) => groups.ToDictionary(
        static group => group.Id,
        group =>
        {
            cluster.Request();
            GroupOffset[] offsets = Offsets.Where(each => each.Key.Group == group.Id)
                .ToArray(static each => new GroupOffset(each.Key.Partition.Topic, each.Key.Partition.Partition, each.Value, ""));
            var lags = offsets.Where(_ => group.IsShareGroup)
                .ToDictionary(static each => each.Key(), each => cluster[each.Topic].End - Math.Max(each.Offset, Acknowledged));
            return new FetchedGroup(offsets) { Lags = lags };
        });

    public string[] FindReaders(IReadOnlyList<ListedGroup> groups, IReadOnlySet<string> topics) =>
        [.. groups.Select(static group => group.Id).Where(id => topics.Contains(Members.GetValueOrDefault(id, "")))];

    public void Commit(PointGroup group)
    {
        if (group.Offsets.Count == 0) return;
        cluster.Request(isWrite: true);
        foreach (GroupOffset offset in group.Offsets)
        {
            if (!cluster.Topics.ContainsKey(offset.Topic)) throw new CommandFailure($"{offset.Topic} does not exist.");
            cluster.Mirrors.RequireCopying(offset.Topic, "groups");
            Offsets[(group.Id, offset.Key())] = offset.Offset;
        }

        Committed?.Invoke();
    }

    public void Forget(Func<(string Group, TopicPartition Partition), bool> isGone)
    {
        foreach (var key in Offsets.Keys.Where(isGone).ToArray()) Offsets.Remove(key);
    }
}
