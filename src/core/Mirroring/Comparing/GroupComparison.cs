using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Comparing;

/// <summary>Compares the offsets and the lags of groups.</summary>
internal static class GroupComparison
{
    public static IEnumerable<Difference> Run(ComparedSource source, ICluster destination, HashSet<string> topics, CopyReport report)
    {
        PointGroup[] groups = PointGroup.Within(source.Point.Groups, topics.Contains);
        if (groups.Length == 0 && source.Groups is null) yield break;
        GroupReader reader = new GroupReader(destination, report, source.Filter).Read(groups, key => topics.Contains(key.Topic));
        foreach (CopyProblem problem in source.Point.Problems) yield return new(IsLoss: true, problem.Text);
        foreach (CopyProblem problem in reader.Problems) yield return new(IsLoss: false, problem.Text);
        var ours = Positions(reader.Groups);
        var theirs = Positions(groups);
        Lazy<Dictionary<(string, TopicPartition), long>> later = new(() => Positions(source.ReadAgain?.Invoke().Groups ?? []));
        foreach (((string group, TopicPartition key), long there) in theirs)
        {
            if (!ours.TryGetValue((group, key), out long here))
            {
                yield return Found(true, $"has no offset here, and {there} at the source.");
            }
            else if (here < there && reader.Active.Any(each => each.Id == group))
            {
                yield return Found(true, $"is at {here} here, and at {there} at the source. Stop its members here, so that it is set.");
            }
            else if (here < there)
            {
                yield return new(IsLoss: false, "These groups are behind the source, and repeat work") { Subject = group, IsUsual = true };
            }
            else if (source.Groups?.LagOf(group, key) is { } lag && reader.LagOf(group, key) is { } ourLag && ourLag >= lag)
            {
                // Its start offset at the source may be late, so only the lags tell what it has yet to get.
                if (ourLag > lag) yield return Found(false, $"has the lag {ourLag} here and {lag} at the source, so it repeats work.");
            }
            else if (here > there && here > later.Value.GetValueOrDefault((group, key)))
            {
                bool hasMoved = reader.HasConsumed(group);
                yield return Found(!hasMoved, $"continues at offset {here}, and has {there} at the source. " + (hasMoved
                    ? "It has read here. If it was also reset at the source, reset it here too."
                    : "If it was reset there, reset it here too, or it skips records. If it has read here, name it in groups.exclude."));
            }

            Difference Found(bool isLoss, string text) => new(isLoss, $"{key}: the group {group} {text}", key.Topic);
        }

        var onlyHere = ours.Keys.Except(theirs.Keys).Where(each => !reader.HasConsumed(each.Group) && !later.Value.ContainsKey(each));
        foreach ((string group, _) in onlyHere)
        {
            yield return new(IsLoss: false, "These groups have offsets here that the source does not show") { Subject = group };
        }
    }

    private static Dictionary<(string Group, TopicPartition Key), long> Positions(IEnumerable<PointGroup> groups) =>
        groups.SelectMany(static group => group.Offsets.Select(offset => ((group.Id, offset.Key()), offset.Offset))).ToDictionary();
}
