using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>Sets the offsets of a mirror's groups, or keeps the earlier ones from expiring.</summary>
internal sealed class MirrorOffsets(ICluster destination, CopyReport report)
{
    // The source's offsets of each group when they were last set.
    private readonly Dictionary<string, IReadOnlyList<GroupOffset>> _applied = [];

    /// <summary>Returns the groups that keep their earlier offsets, by the topics that they read.</summary>
    /// <param name="groups">The groups of the cut's point.</param>
    /// <param name="cut">The cut.</param>
    /// <param name="isFull">Whether to look at unchanged offsets too, which may have expired here.</param>
    /// <param name="problems">Gets the groups that the destination has refused.</param>
    public ILookup<string, string> Apply(IReadOnlyList<PointGroup> groups, MirrorCut cut, bool isFull, List<CopyProblem> problems)
    {
        foreach (string gone in _applied.Keys.Except(groups.Select(static group => group.Id)).ToArray()) _applied.Remove(gone);
        PointGroup[] held = Array.FindAll(
            PointGroup.Within(groups, cut.Topics.Select(static each => each.Read.Name).ToHashSet().Contains),
            group => isFull || !group.Offsets.SequenceEqual(Applied(group)));
        OffsetCopy copy = new(destination, cut.Topics.Select(static each => each.Mirror.Note), report);
        if (cut.Obstacle is null)
        {
            var failed = copy.Set(held, (group, ours) => OffsetChanges.Plan(group.Offsets, Applied(group), ours));
            problems.AddRange(failed.Select(static each => CopyProblem.OfOffsets($"the group {each.Key} were not set. {each.Value}")));
            foreach (PointGroup group in held.Where(group => !failed.ContainsKey(group.Id))) _applied[group.Id] = group.Offsets;
            held = Array.FindAll(held, group => failed.ContainsKey(group.Id));
        }
        else if (isFull)
        {
            var failed = copy.Set(
                Array.FindAll(held, static group => !group.IsShareGroup),
                static (group, ours) => ours.IntersectBy(group.Offsets.Select(static each => each.Key()), static each => each.Key()));
            foreach ((string id, string cause) in failed) report.Warn($"The offsets of the group {id} may expire. {cause}");
        }

        return held.SelectMany(static group => group.Offsets.Select(offset => (offset.Topic, group.Id))).Distinct()
            .ToLookup(static each => each.Topic, static each => each.Id);
    }

    private IReadOnlyList<GroupOffset> Applied(PointGroup group) => _applied.GetValueOrDefault(group.Id, []);
}
