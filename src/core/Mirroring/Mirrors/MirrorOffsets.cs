using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>Sets the offsets of a mirror's groups, and keeps them from expiring.</summary>
internal sealed class MirrorOffsets(MirrorTerms terms, CopyReport report)
{
    // At the source, the members of a group keep an unchanged offset alive. Here it has none.
    private const int RenewMs = 3_600_000;

    // The source's offsets of each group when they were last set.
    private readonly Dictionary<string, IReadOnlyList<GroupOffset>> _applied = [];

    // The groups that the last cut has left further here than at the source.
    private HashSet<(string Group, string Topic)> _ahead = [];
    private long _renewAtMs;

    /// <summary>By topic, a sentence for each group that may have been reset at the source while no mirror saw it.</summary>
    public ILookup<string, string> Ahead { get; private set; } = Array.Empty<string>().ToLookup(static topic => topic);

    /// <summary>Returns the groups that keep their earlier offsets, by the topics that they read.</summary>
    /// <param name="groups">The groups of the cut's point.</param>
    /// <param name="isFull">Whether to look at unchanged offsets too.</param>
    /// <param name="problems">Gets the groups that the destination has refused.</param>
    public ILookup<string, string> Apply(IReadOnlyList<PointGroup> groups, MirrorCut cut, bool isFull, List<CopyProblem> problems)
    {
        foreach (string gone in _applied.Keys.Except(groups.Select(static group => group.Id)).ToArray()) _applied.Remove(gone);
        PointGroup[] due = Array.FindAll(
            PointGroup.Within(groups, cut.Topics.Select(static each => each.Read.Name).ToHashSet().Contains),
            group => isFull || !group.Offsets.SequenceEqual(Applied(group))
                || group.Offsets.Any(at => _ahead.Contains((group.Id, at.Topic))));
        OffsetCopy copy = new(terms.Destination, cut.Topics.Select(static each => each.Mirror.Note), report);
        if (isFull && (cut.Obstacle is not null || report.NowMs >= _renewAtMs)) Renew(copy, due, isHeld: cut.Obstacle is not null);
        if (cut.Obstacle is null) due = Set(copy, due, problems);
        return due.SelectMany(static group => group.Offsets.Select(offset => (offset.Topic, group.Id))).Distinct()
            .ToLookup(static each => each.Topic, static each => each.Id);
    }

    /// <summary>The offsets of the destination, each with the source's for the same partition.</summary>
    private static IEnumerable<(GroupOffset Ours, GroupOffset Theirs)> Pair(
        IEnumerable<GroupOffset> ours, IEnumerable<GroupOffset> theirs) =>
        ours.Join(theirs, static each => each.Key(), static each => each.Key(), static (here, there) => (here, there));

    private IReadOnlyList<GroupOffset> Applied(PointGroup group) => _applied.GetValueOrDefault(group.Id, []);

    /// <summary>Returns the groups that were refused.</summary>
    private PointGroup[] Set(OffsetCopy copy, PointGroup[] groups, List<CopyProblem> problems)
    {
        HashSet<(string Group, string Topic)> ahead = [];
        Dictionary<string, string> failed = copy.Set(groups, (group, ours) =>
        {
            GroupOffset[] changes = OffsetChanges.Plan(group.Offsets, Applied(group), ours);
            ahead.UnionWith(Pair(ours, group.Offsets.Except(changes))
                .Where(each => each.Ours.Offset > each.Theirs.Offset && !group.IsShareGroup)
                .Select(each => (group.Id, each.Ours.Topic)));
            return changes;
        });
        problems.AddRange(failed.Select(static each => CopyProblem.OfOffsets($"the group {each.Key} were not set. {each.Value}")));
        foreach (PointGroup group in groups.Where(group => !failed.ContainsKey(group.Id))) _applied[group.Id] = group.Offsets;
        NameAhead(ahead);
        return Array.FindAll(groups, group => failed.ContainsKey(group.Id));
    }

    /// <summary>Another command may just have applied a later cut, so a group counts only from its second cut on.</summary>
    private void NameAhead(HashSet<(string Group, string Topic)> ahead)
    {
        GroupReader here = new(terms.Destination, report, terms.Filter);
        if (ahead.Count > 0) here.Read([], static _ => false);
        ahead.RemoveWhere(each => here.HasConsumed(each.Group));
        Ahead = ahead.Intersect(_ahead).ToLookup(static each => each.Topic, static each => MirrorStatus.GroupAhead(each.Group));
        foreach (IGrouping<string, string> topic in Ahead) report.Warn($"{topic.Key}: {string.Join(' ', topic)}");
        _ahead = ahead;
    }

    /// <summary>Commits once more the offsets that this cut does not change.</summary>
    private void Renew(OffsetCopy copy, PointGroup[] groups, bool isHeld)
    {
        Dictionary<string, string> failed = copy.Set(
            Array.FindAll(groups, static group => !group.IsShareGroup),
            (group, ours) => Pair(ours, group.Offsets)
                .Where(each => isHeld ? each.Ours.Offset <= each.Theirs.Offset : each.Ours == each.Theirs)
                .Select(static each => each.Ours));
        foreach ((string id, string cause) in failed) report.Warn($"The offsets of the group {id} were not renewed. {cause}");
        _renewAtMs = report.NowMs + RenewMs;
    }
}
