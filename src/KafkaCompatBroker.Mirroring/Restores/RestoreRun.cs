using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Comparing;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>
/// Copies the records of a point, sets the offsets of groups, compares, and then makes the topics writable. A topic of which anything is
/// missing stays a copy, so that the same command continues it.
/// </summary>
public sealed class RestoreRun(ICluster cluster, RestoreTerms terms, CopyReport report, Func<ICopier> startCopier)
{
    private readonly RestoreSteps _steps = new(cluster, report, startCopier);
    private readonly SortedSet<string> _unfinished = new(StringComparer.Ordinal);

    // The unfinished topics that lack nothing themselves.
    private readonly HashSet<string> _held = [];

    public void Run(Point point, RestoreOrigin origin) => Run(new ComparedSource(point, terms.Filter), origin, earlier: null);

    /// <summary>Returns the topics that it has worked on.</summary>
    internal CopiedTopic[] Run(ComparedSource source, RestoreOrigin origin, EarlierOffsets? earlier)
    {
        MirrorTopics mirrors = new(cluster, report);
        RestorePlan plan = new(cluster, mirrors, report, terms.PropertiesOf(source.Point, cluster), origin, terms);
        CopiedTopic[] topics = plan.Create(source.Point);
        if (report.IsDryRun) return [];
        _steps.Run(topics, watchesRoom: origin.Kind == MirrorSourceKind.Backup && !terms.IgnoresRoom);

        // The same command may have run twice, and been faster.
        Dictionary<Uuid, MirrorData> stopped =
            mirrors.Describe().Topics.Where(static note => note.IsStopped).ToDictionary(static note => note.TopicId);
        ILookup<bool, CopiedTopic> isStopped = topics.ToLookup(topic => stopped.ContainsKey(topic.Note.TopicId));
        plan.Finished.AddRange(isStopped[true].Select(topic => topic with { Note = stopped[topic.Note.TopicId] }));
        topics = [.. isStopped[false]];
        Array.ForEach(topics, ReportLacks);
        if (earlier is not null) source = source with { Point = HoldBack(source.Point, topics, earlier) };

        // A higher offset is set back too: a consumer that kept running may have begun at the end of a partition that was being filled.
        PointGroup[] groups = SetOffsets(source.Point, topics, static (group, ours) => group.Offsets.Except(ours));
        Comparison comparison = new(source with { Point = source.Point with { Groups = groups, Problems = [] } }, cluster, report);
        Difference[] losses = comparison.Run([.. Whole(), .. plan.Finished]);
        _unfinished.UnionWith(losses.Select(static loss => loss.Topic).OfType<string>());

        // A topic that was accepted incomplete may have other records at the offsets of the point.
        CopiedTopic[] finished = [.. plan.Finished.Where(topic => !_unfinished.Contains(topic.Note.Name))];
        if (!terms.AddsGroups) SetOffsets(source.Point, finished, WarnOfLacking);
        PointGroup[] added = terms.AddsGroups ? SetOffsets(source.Point, finished, ChooseLacking) : [];
        string[] restored = mirrors.Stop(Whole().ToArray(static topic => topic.Note));
        foreach (CopiedTopic topic in topics.Except(Whole())) ReportUnfinished(topic, origin);
        report.Say(
            $"Restored {CopyReport.Count(restored.Length, "topic")} with {CopyReport.Size(_steps.Bytes)}, "
            + $"and the offsets of {CopyReport.Count(groups.Concat(added).DistinctBy(static each => each.Id).Count(), "group")}.");
        return topics;

        IEnumerable<CopiedTopic> Whole() => topics.Where(topic => !_unfinished.Contains(topic.Note.Name));
    }

    /// <summary>A topic whose groups get earlier offsets stays a copy, so that a later command may still set those of the point.</summary>
    private Point HoldBack(Point point, CopiedTopic[] topics, EarlierOffsets earlier)
    {
        PointTopic[] restored = point.Topics.ToArray(topic => topic with
        {
            Partitions = topic.Keys().ToArray(key => !_steps.Failures.TryGetValue(key, out string? failure)
                ? topic.Partitions[key.Partition]
                : topic.Partitions[key.Partition] with { Problem = failure, End = _steps.Ends.GetValueOrDefault(key) }),
        });
        IReadOnlyList<PointGroup> groups = earlier.Choose(point with { Topics = restored });
        HashSet<string> lowered = [.. Positions(groups).Except(Positions(point.Groups)).Select(static each => each.Offset.Topic)];
        _held.UnionWith(
            topics.Where(topic => lowered.Contains(topic.Source.Name)).Select(static topic => topic.Note.Name).Except(_unfinished));
        _unfinished.UnionWith(_held);
        return point with { Groups = groups };

        static IEnumerable<(string, GroupOffset Offset)> Positions(IEnumerable<PointGroup> all) =>
            all.SelectMany(static group => group.Offsets.Select(offset => (group.Id, offset)));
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

    private void ReportUnfinished(CopiedTopic topic, RestoreOrigin origin)
    {
        string name = topic.Note.Name;
        string state = _held.Contains(name) ? "is whole, but accepts no producers while its groups have earlier offsets"
            : "is incomplete and accepts no producers";
        string wayOut = _held.Contains(name) ? "Run this again without the incomplete topics"
            : topic.Source.IsComplete() || origin.Kind != MirrorSourceKind.Backup ? "Run this again"
            : "Delete it and restore an earlier point with --at";
        report.Problem($"{name} {state}. {wayOut}, or accept it: kafka-broker mirror stop --topics {name}");
    }

    private void ReportLacks(CopiedTopic topic)
    {
        string?[] lacks = topic.Source.Partitions.ToArray((partition, index) => partition.Problem is { } problem
            ? $"The source lacks the records from offset {partition.End} on. {problem}"
            : _steps.Failures.GetValueOrDefault(new(topic.Source.Name, index)));
        report.Problems(CopyProblem.OfPartitions(topic.Note.Name, lacks));
        if (lacks.Any(static lack => lack is not null)) _unfinished.Add(topic.Note.Name);
    }

    /// <summary>Returns the groups that got their offsets, as they now are. No offset is set beyond the records that are there.</summary>
    private PointGroup[] SetOffsets(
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
            _unfinished.UnionWith(group.Offsets.Select(static offset => offset.Topic));
        }

        return Array.FindAll(groups, group => !failed.ContainsKey(group.Id));
    }

    private GroupOffset? ToRestored(GroupOffset offset, CopiedTopic topic)
    {
        long end = topic.Note.IsStopped ? topic.Source.Partitions.ElementAtOrDefault(offset.Partition)?.End ?? -1
            : _steps.Ends.GetValueOrDefault(offset.Key(), -1);
        return end < 0 ? null : offset with { Topic = topic.Note.Name, Offset = Math.Min(offset.Offset, end) };
    }
}
