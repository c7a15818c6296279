using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Comparing;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>Sets the offsets of groups once the records of a restore have been copied.</summary>
internal sealed class RestoreOffsets(ICluster cluster, RestoreTerms terms, RestoreSteps steps, CopyReport report)
{
    /// <summary>The topics of the groups that the cluster has refused.</summary>
    public HashSet<string> Refused { get; } = [];

    /// <summary>A higher offset is set back too: a consumer may have begun at the end of a partition that was being filled.</summary>
    public PointGroup[] SetAll(Point point, CopiedTopic[] topics) => Set(point, topics, static (each, ours) => each.Offsets.Except(ours));

    /// <summary>Sets the offsets that are lacking in topics of an earlier command, or without --add-groups only names them.</summary>
    public PointGroup[] AddLacking(Point point, CopiedTopic[] finished)
    {
        PointGroup[] groups = Set(point, finished, terms.AddsGroups ? ChooseLacking : WarnOfLacking);
        return terms.AddsGroups ? groups : [];
    }

    private IEnumerable<GroupOffset> WarnOfLacking(PointGroup group, IReadOnlyList<GroupOffset> ours)
    {
        TopicPartition[] lacking = [.. group.Offsets.Select(static each => each.Key()).Except(ours.Select(static each => each.Key()))];
        if (lacking.Length > 0) report.Warn($"The group {group.Id} has no offset in {CopyReport.Some(lacking)}; --add-groups sets it.");
        return [];
    }

    private IEnumerable<GroupOffset> ChooseLacking(PointGroup group, IReadOnlyList<GroupOffset> ours)
    {
        Dictionary<TopicPartition, long> here = ours.ToDictionary(static offset => offset.Key(), static offset => offset.Offset);
        foreach (GroupOffset offset in group.Offsets.Where(offset => here.GetValueOrDefault(offset.Key()) > offset.Offset))
        {
            report.Warn($"{offset.Key()}: the group {group.Id} keeps its offset {here[offset.Key()]}, and had {offset.Offset}. "
                + "If it began at the end of the log, it has skipped the records in between.");
        }

        return group.Offsets.Where(offset => !here.ContainsKey(offset.Key()));
    }

    /// <summary>Returns the groups that got their offsets, as they now are. No offset is set beyond the records that are there.</summary>
    private PointGroup[] Set(
        Point point, CopiedTopic[] topics, Func<PointGroup, IReadOnlyList<GroupOffset>, IEnumerable<GroupOffset>> choose)
    {
        Dictionary<string, CopiedTopic> bySource = topics.ToDictionary(static topic => topic.Source.Name);
        PointGroup[] groups =
        [
            .. from each in PointGroup.Within(point.Groups, bySource.ContainsKey)
               where !terms.SkipsGroups && terms.Filter.HasGroup(each.Id)
               let offsets = each.Offsets.Select(offset => ToRestored(offset, bySource[offset.Topic])).OfType<GroupOffset>().ToArray()
               where offsets.Length > 0
               select each with { Offsets = offsets },
        ];
        var failed = new OffsetCopy(cluster, topics.Select(static topic => topic.Note), report).Set(groups, choose);
        foreach (PointGroup group in groups.Where(group => failed.ContainsKey(group.Id)))
        {
            report.Problem($"The offsets of the group {group.Id} were not set; --skip-groups restores without them. {failed[group.Id]}");
            Refused.UnionWith(group.Offsets.Select(static offset => offset.Topic));
        }

        return Array.FindAll(groups, group => !failed.ContainsKey(group.Id));
    }

    private GroupOffset? ToRestored(GroupOffset offset, CopiedTopic topic)
    {
        long end = topic.Note.IsStopped ? topic.Source.Partitions.ElementAtOrDefault(offset.Partition)?.End ?? -1
            : steps.Ends.GetValueOrDefault(offset.Key(), -1);
        return end < 0 ? null : offset with { Topic = topic.Note.Name, Offset = Math.Min(offset.Offset, end) };
    }
}
