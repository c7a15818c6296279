using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>Sets the offsets of groups at a destination.</summary>
internal sealed class OffsetCopy(ICluster destination, CopyReport report)
{
    public Dictionary<string, FetchedGroup> Fetch(IEnumerable<PointGroup> groups) =>
        destination.Groups.Fetch(groups.ToArray(static group => new ListedGroup(group.Id, group.IsShareGroup)));

    /// <summary>Returns the groups whose offsets were not set, each with the cause.</summary>
    /// <param name="groups">The groups at the source.</param>
    /// <param name="choose">From such a group and its offsets at the destination, gives those to commit.</param>
    public Dictionary<string, string> Set(
        IReadOnlyList<PointGroup> groups, Func<PointGroup, IReadOnlyList<GroupOffset>, IEnumerable<GroupOffset>> choose)
    {
        Dictionary<string, FetchedGroup> ours = Fetch(groups);
        Dictionary<string, string> failed = [];
        foreach (PointGroup group in groups)
        {
            PointGroup changes = group with { Offsets = [.. choose(group, ours[group.Id].Offsets)] };
            string? cause = ours[group.Id].Failure?.Message ?? report.Attempt(() => destination.Groups.Commit(changes));
            if (cause is not null) failed[group.Id] = cause;
        }

        return failed;
    }
}
