using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>Sets the offsets of groups at a destination.</summary>
/// <param name="destination">The cluster.</param>
/// <param name="notes">The topics that the offsets are in. One that has been stopped since its note was read gets none.</param>
/// <param name="report">Has the clock.</param>
internal sealed class OffsetCopy(ICluster destination, IEnumerable<MirrorData> notes, CopyReport report)
{
    private readonly Dictionary<string, MirrorData> _notes = notes.ToDictionary(static note => note.Name);

    /// <summary>Returns the groups whose offsets were not set, each with the cause.</summary>
    /// <param name="groups">The groups at the source.</param>
    /// <param name="choose">From such a group and its offsets at the destination, gives those to commit.</param>
    public Dictionary<string, string> Set(
        IReadOnlyList<PointGroup> groups, Func<PointGroup, IReadOnlyList<GroupOffset>, IEnumerable<GroupOffset>> choose)
    {
        var ours = destination.Groups.Fetch(groups.ToArray(static group => new ListedGroup(group.Id, group.IsShareGroup)));
        CopyingTopics copying = new(destination, report);
        Dictionary<string, string> failed = [];
        foreach (PointGroup group in groups)
        {
            GroupOffset[] changes = [.. choose(group, ours[group.Id].Offsets).Where(offset => IsUnchanged(_notes[offset.Topic]))];
            string? cause =
                ours[group.Id].Failure?.Message ?? report.Attempt(() => destination.Groups.Commit(group with { Offsets = changes }));
            if (cause is not null) failed[group.Id] = cause;
        }

        return failed;

        bool IsUnchanged(MirrorData note) => note.IsStopped || copying.Has(note);
    }
}
