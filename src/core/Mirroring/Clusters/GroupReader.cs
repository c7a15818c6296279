using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>Reads the offsets of all chosen groups of a cluster, once.</summary>
internal sealed class GroupReader(ICluster cluster, CopyReport report, CopyFilter filter)
{
    private readonly SortedDictionary<string, (ListedGroup Group, FetchedGroup Fetched)> _groups = new(StringComparer.Ordinal);

    /// <summary>Those that have offsets in the wanted topics.</summary>
    public PointGroup[] Groups { get; private set; } = [];

    public List<CopyProblem> Problems { get; } = [];

    /// <summary>Every group that a broker has listed, also those that the filter leaves out.</summary>
    public HashSet<string> ListedIds { get; } = [];

    /// <summary>The groups that had members before their offsets were read.</summary>
    public IEnumerable<ListedGroup> Active =>
        from each in _groups.Values
        where each.Group.HasMembers
        select each.Group with { CommitsElsewhere = each.Fetched.Offsets.Count > 0 && Groups.All(wanted => wanted.Id != each.Group.Id) };

    /// <summary>Whether consumers have committed in this cluster, as far as that can be seen.</summary>
    public bool HasConsumed(string group) =>
        _groups.TryGetValue(group, out var found) && (found.Group.HadMembers || found.Group.HasMembers || found.Fetched.HasLeaderEpochs);

    /// <summary>The lag of a share group; null if it is unknown.</summary>
    public long? LagOf(string group, TopicPartition partition) =>
        _groups.TryGetValue(group, out var found) && found.Fetched.Lags.TryGetValue(partition, out long lag) ? lag : null;

    /// <param name="known">Their coordinators are asked for these groups even if no broker lists them.</param>
    /// <param name="isWanted">Chooses the partitions.</param>
    public GroupReader Read(IEnumerable<PointGroup> known, Func<TopicPartition, bool> isWanted)
    {
        // No broker lists a group while its coordinator moves. The second listing is made when the groups of the first have been read.
        Fetch(cluster.Groups.List());
        Fetch(cluster.Groups.List());
        Fetch(known.ToArray(static group => new ListedGroup(group.Id, group.IsShareGroup)));
        Groups =
        [
            .. from each in _groups.Values
               let offsets = each.Fetched.Offsets.Where(offset => isWanted(offset.Key())).ToArray()
               where offsets.Length > 0
               select SkipAcknowledged(each.Group, offsets),
        ];
        return this;
    }

    private void Fetch(ListedGroup[] listed)
    {
        ListedIds.UnionWith(from each in listed where each.Coordinator is not null select each.Id);
        ListedGroup[] wanted =
            [.. listed.Where(group => filter.HasGroup(group.Id) && !_groups.ContainsKey(group.Id)).DistinctBy(static group => group.Id)];
        Dictionary<string, FetchedGroup> fetched = cluster.Groups.Fetch(wanted);
        foreach (ListedGroup group in wanted)
        {
            _groups[group.Id] = (group, fetched[group.Id]);
            if (fetched[group.Id].Failure is not { } refusal) continue;
            if (refusal.IsDenied && group.Coordinator is null)
            {
                report.Warn($"The group {group.Id} is not in this restore point: it was deleted, or the user lacks DESCRIBE on it.");
                continue;
            }

            Problems.Add(CopyProblem.OfOffsets($"the group {group.Id} cannot be read; groups.exclude leaves it out. {refusal.Message}"));
        }
    }

    /// <summary>Kafka moves the start offset of a share group late. One without lag has acknowledged all below an earlier end.</summary>
    private PointGroup SkipAcknowledged(ListedGroup group, GroupOffset[] offsets)
    {
        TopicPartition[] drained = [.. offsets.Select(static offset => offset.Key()).Where(key => LagOf(group.Id, key) == 0)];
        if (drained.Length == 0) return new(group.Id, group.IsShareGroup, offsets);
        var ends = cluster.Topics.ListOffsets(drained, OffsetKind.LastStable);
        Dictionary<TopicPartition, long> lags = cluster.Groups.Fetch([group])[group.Id].Lags;
        return new(group.Id, group.IsShareGroup, offsets.ToArray(offset => lags.GetValueOrDefault(offset.Key(), -1) != 0 ? offset
            : offset with { Offset = Math.Max(offset.Offset, ends.GetValueOrDefault(offset.Key()).Offset) }));
    }
}
