using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>
/// The offsets for a restore that lacks records. Any group may have written its results there, so all get the offsets of the last point
/// of which nothing is lacking.
/// </summary>
/// <param name="earlier">The wanted topics of the points before the restored one, newest first.</param>
/// <param name="leftOut">The wanted topics that only earlier points have.</param>
/// <param name="report">Gets the warning.</param>
internal sealed class EarlierOffsets(IEnumerable<Point> earlier, IReadOnlyList<FormerTopic> leftOut, CopyReport report)
{
    /// <summary>The partitions from which records were deleted that a group would have to read again.</summary>
    public TopicPartition[] Purged { get; private set; } = [];

    /// <param name="point">The wanted topics. A partition that lacks records has a problem, and ends where they begin.</param>
    public IReadOnlyList<PointGroup> Choose(Point point)
    {
        PointTopic[] lacking = [.. point.Topics.Where(static topic => !topic.IsComplete())];
        string[] names = [.. lacking.Select(static topic => topic.Name), .. leftOut.Select(static former => former.Name)];
        Dictionary<TopicPartition, PointPartition> partitions = point.AllPartitions();
        PointGroup[] groups = PointGroup.Within(point.Groups, name => partitions.ContainsKey(new(name, 0)));
        if (names.Length == 0 || groups.Length == 0) return groups;
        Point? cut = earlier.FirstOrDefault(each => (each.Selection is null || each.Selection == point.Selection)
            && leftOut.All(former => each.TimeMs <= former.LastPointMs) && Array.TrueForAll(lacking, topic => Had(each, topic)));
        HashSet<string> replaced = [.. (cut?.TopicsLackingIn(point) ?? []).Select(static topic => topic.Name)];
        var before = PointGroup.Within(cut?.Groups ?? [], name => !replaced.Contains(name))
            .SelectMany(static group => group.Offsets.Select(offset => ((group.Id, offset.Key()), offset))).ToDictionary();
        Dictionary<TopicPartition, PointPartition> then = cut?.AllPartitions() ?? [];
        var now = groups.SelectMany(static group => group.Offsets.Select(offset => (group.Id, offset.Key()))).ToHashSet();
        var readers = (cut?.Groups ?? []).SelectMany(static group => group.Offsets.Select(offset => (group.Id, At: offset)))
            .ToLookup(static each => each.At.Key());
        var purged = groups.SelectMany(group => group.Offsets.Where(each => IsPurged(group, each))).Select(static each => each.Key());
        Purged = [.. purged.Union(then.Keys.Where(WasLeftUnread))];
        // The groups that wrote the purged records may write them again.
        if (Purged.Length > 0) before.Clear();
        Report(CopyReport.Some(names), cut);
        return groups.ToArray(group => group with { Offsets = group.Offsets.ToArray(each => Lower(group, each)) });

        bool IsPurged(PointGroup group, GroupOffset offset)
        {
            long oldStart = replaced.Contains(offset.Topic) ? 0 : then.GetValueOrDefault(offset.Key())?.Start ?? 0;
            long old = Math.Max(oldStart, before.GetValueOrDefault((group.Id, offset.Key()))?.Offset ?? 0);
            return old < Math.Min(offset.Offset, partitions.GetValueOrDefault(offset.Key())?.Start ?? 0);
        }

        // The topic or the group's offset was deleted since, so it is unknown how far the group has come.
        bool WasLeftUnread(TopicPartition key)
        {
            (long start, long end) = then[key];
            if (leftOut.Any(former => former.Name == key.Topic)) return false;
            return replaced.Contains(key.Topic)
                ? Math.Max(start, readers[key].Select(static each => each.At.Offset).DefaultIfEmpty().Min()) < end
                : readers[key].Any(each => !now.Contains((each.Id, key))
                    && Math.Max(start, each.At.Offset) < partitions.GetValueOrDefault(key)?.Start);
        }

        GroupOffset Lower(PointGroup group, GroupOffset offset)
        {
            GroupOffset old = before.GetValueOrDefault((group.Id, offset.Key())) ?? offset with { Offset = 0, Metadata = "" };
            long start = partitions.GetValueOrDefault(offset.Key())?.Start ?? 0;
            return old.Offset >= offset.Offset ? offset : old with { Offset = Math.Max(old.Offset, start) };
        }
    }

    private void Report(string lacking, Point? cut)
    {
        const string Repeat = "A repeated restore that has those records, or leaves those topics out, sets the later offsets.";
        const string FromStart = "groups begin at the start of their topics";
        string? time = cut is null ? null : CopyReport.Time(cut.TimeMs);
        if (Purged.Length == 0)
        {
            string offsets = time is null ? FromStart : $"groups get their offsets of {time}";
            report.Warn($"The restore lacks records of {lacking}. To repeat the work that wrote them, {offsets}. {Repeat}");
            return;
        }

        report.Problem(
            $"The restore lacks records of {lacking}, so {FromStart}. Their work on the deleted records of {CopyReport.Some(Purged)} may "
            + $"still be lacking. {Repeat}{(time is null ? "" : $" Or delete the topics and restore with --at {time}")}");
    }

    /// <summary>Whether a topic has all that an earlier point needs of it. A point that does not know it was made before it.</summary>
    private static bool Had(Point earlier, PointTopic topic) => earlier.Topics.FirstOrDefault(each => each.Name == topic.Name) is { } then
        ? then.IsComplete() && then.Partitions.Zip(topic.Partitions).All(static each => Covers(each.Second, each.First))
        : earlier.FormerTopics?.Any(former => former.IsLeftOut && former.Name == topic.Name) != true;

    // A partition that was copied anew may begin after records that were purged during the backup, whose results the point lacks too.
    private static bool Covers(PointPartition restored, PointPartition earlier) =>
        earlier.End <= restored.End && !(restored is { IsReplaced: true, Problem: not null } && restored.Start > earlier.Start);
}
