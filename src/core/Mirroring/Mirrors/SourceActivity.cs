using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>Decides from one point after the other whether anything still uses the source's topics.</summary>
internal sealed class SourceActivity(ICluster source, CopyReport report)
{
    // The source must have no new record or commit for this long. By default, a running consumer commits at this interval.
    public const int IdleMs = 5_000;

    private Dictionary<TopicPartition, long>? _ends;
    private HashSet<(string Group, GroupOffset Offset)> _offsets = [];

    // The topics whose ends have last moved; empty until two points differ.
    private string[] _written = [];
    private long _writtenAtMs;
    private long _committedAtMs;

    /// <summary>The earliest monotonic time of a point in which the source is idle.</summary>
    public long IdleAtMs => Math.Max(_writtenAtMs, _committedAtMs) + IdleMs;

    /// <summary>What promote has to wait for; nothing if the source is idle.</summary>
    /// <param name="point">A complete point.</param>
    /// <param name="active">The groups that had members before its offsets were read. The others have made their last commit.</param>
    public IEnumerable<string> FindObstacles(Point point, IEnumerable<ListedGroup> active)
    {
        Dictionary<TopicPartition, long> ends = point.AllPartitions().ToDictionary(static each => each.Key, static each => each.Value.End);
        string[] written = [.. ends.Except(_ends ?? ends).Select(static each => each.Key.Topic).Distinct()];
        if (written.Length > 0 || _ends is null)
        {
            _writtenAtMs = point.ReadAtMs;
            _written = written;
        }

        _ends = ends;

        // A consumer that assigns its partitions itself is no member.
        HashSet<(string, GroupOffset)> offsets = [.. point.Groups.SelectMany(static each => each.Offsets.Select(at => (each.Id, at)))];
        if (!offsets.SetEquals(_offsets)) _committedAtMs = point.ReadAtMs;
        _offsets = offsets;
        return Obstacles();

        // Lazy, because each costs requests, and a promotion that waits needs only the first.
        IEnumerable<string> Obstacles()
        {
            bool isWritten = point.ReadAtMs - _writtenAtMs < IdleMs && _written.Length > 0;
            if (isWritten) yield return $"at the source, producers have written to {CopyReport.Some(_written)} in the last 5 s";
            if (FindTransactions(ends) is { } transactions) yield return transactions;
            if (FindMembers(point, active) is { } members) yield return members;
            if (!isWritten && point.ReadAtMs < IdleAtMs) yield return "the source must have no new records or commits for 5 s";
        }
    }

    private string? FindTransactions(Dictionary<TopicPartition, long> ends)
    {
        LogOffsets logs = new(source, report, timeoutMs: 0);
        Dictionary<TopicPartition, long> stable = logs.List(ends.Keys, OffsetKind.LastStable);
        TopicPartition[] open = [.. stable.Keys.Where(key => stable[key] < ends[key])];

        // A marker may have come just after the ends were read.
        return open.Length > 0 ? $"at the source, a transaction is open in {CopyReport.Some(open)}"
            : ends.Except(stable).Any() ? "at the source, a partition has just grown or has no leader"
            : null;
    }

    private string? FindMembers(Point point, IEnumerable<ListedGroup> active)
    {
        string[] groups = source.Groups.FindReaders([.. active], point.Topics.Select(static topic => topic.Name).ToHashSet());
        return groups.Length > 0 ? $"at the source, these groups have members: {CopyReport.Some(groups)}" : null;
    }
}
