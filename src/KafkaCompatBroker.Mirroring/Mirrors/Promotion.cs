using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>mirror promote: waits until nothing uses the source, copies the rest, and makes the topics writable.</summary>
public sealed class Promotion(MirrorRounds rounds, MirrorTerms terms, CopyReport report)
{
    private const int StandMs = 5_000;
    private const int PollMs = 500;

    private Dictionary<TopicPartition, long> _ends = [];
    private GroupOffset[] _offsets = [];
    private string _lastWritten = "";
    private long _writtenAtMs;
    private long _committedAtMs;

    /// <param name="deadlineMs">When to give up waiting for the source.</param>
    public void Run(long deadlineMs)
    {
        if (!rounds.Mirrors.Describe().Topics.Any(note => note.SourceClusterId == terms.Source.Id))
        {
            throw new CommandFailure($"No topic here is a mirror of the cluster {terms.Source.Id}. Begin with kafka-broker mirror run.");
        }

        if (AwaitStillSource(deadlineMs) is not { } point) return;
        RequireNone(rounds.Apply(point, isLast: true));
        if (!report.IsDryRun) CompareStarts(point);
        string[] stopped = rounds.Mirrors.Stop([.. rounds.Set.Topics.Select(static mirror => mirror.Note)]);
        report.Say($"{(report.IsDryRun ? "Would promote" : "Promoted")} {CopyReport.Count(stopped.Length, "topic")}, "
            + $"with the offsets of {CopyReport.Count(point.Groups.Count, "group")}: {string.Join(", ", stopped)}");
        if (report.IsDryRun) return;
        CompareOffsets(point);
        // Records that came after the point may have been copied too.
        foreach (PartitionCopy copy in rounds.Set.Topics.SelectMany(static mirror => mirror.Copies))
        {
            _ends[copy.Key] = Math.Max(_ends.GetValueOrDefault(copy.Key), copy.End);
        }

        PointTopic[] topics = [.. rounds.Reader.ReadTopics().IntersectBy(stopped, static topic => topic.Name)];
        Point after = rounds.Reader.Read(topics, awaitsTransactions: false);
        foreach (PointTopic topic in after.Topics) report.Problems(topic.Problems());
        foreach ((TopicPartition partition, long end) in Ends(after).Where(each => each.Value > _ends.GetValueOrDefault(each.Key)))
        {
            report.Problem($"{partition}: the offsets {_ends.GetValueOrDefault(partition)} to {end - 1} were written too late, "
                + "and are only at the source.");
        }
    }

    private static Dictionary<TopicPartition, long> Ends(Point point) => point.Topics
        .SelectMany(static topic => topic.Partitions.Select((partition, index) => (new TopicPartition(topic.Name, index), partition.End)))
        .ToDictionary();

    /// <summary>Returns the last point, or null if nothing is left to promote.</summary>
    private Point? AwaitStillSource(long deadlineMs)
    {
        string? shown = null;
        for (bool wasStill = false; ;)
        {
            // The last point is read after the source was found still, so it has the offsets that the last members committed.
            PointTopic[] topics = rounds.FollowTopics(isThorough: wasStill);
            RequireNone(rounds.Set.FindProblems().Concat(
                from name in report.IsDryRun ? [] : rounds.Set.Unmatched()
                select new CopyProblem(ProblemKind.Records, $"{name} of --topics is no mirror of this source.")));
            if (topics.Length == 0)
            {
                report.Say(rounds.Set.Stopped > 0 ? "The topics have already been promoted or stopped." : "No topic is a mirror yet.");
                return null;
            }

            Point point = rounds.Reader.Read(topics, awaitsTransactions: false);
            RequireNone(point.AllProblems());
            string? obstacle = FindObstacle(point);
            if (obstacle is null && wasStill) return point;
            wasStill = obstacle is null;
            if (obstacle is null) continue;
            if (obstacle != shown) report.Say($"Waiting: {shown = obstacle}.");
            if (report.NowMs >= deadlineMs) throw new CommandFailure($"Nothing was promoted within the timeout: {obstacle}.");
            report.Pause(PollMs);
        }
    }

    private string? FindObstacle(Point point)
    {
        Dictionary<TopicPartition, long> ends = Ends(point);
        string[] written =
            [.. ends.Where(each => each.Value != _ends.GetValueOrDefault(each.Key, -1)).Select(static each => each.Key.Topic).Distinct()];
        if (written.Length > 0)
        {
            _writtenAtMs = point.TimeMs;
            _lastWritten = _ends.Count == 0 ? "" : CopyReport.Some(written);
        }

        _ends = ends;
        // A consumer that assigns its partitions itself is no member.
        GroupOffset[] offsets = [.. point.Groups.SelectMany(static group => group.Offsets)];
        if (!offsets.ToHashSet().SetEquals(_offsets)) _committedAtMs = point.TimeMs;
        _offsets = offsets;
        bool isStanding = point.TimeMs - Math.Max(_writtenAtMs, _committedAtMs) >= StandMs;
        if (point.TimeMs - _writtenAtMs < StandMs && _lastWritten != "")
        {
            return $"at the source, producers have written to {_lastWritten} in the last 5 s";
        }

        if (rounds.Reader.FindOpenTransactions(ends) is { Count: > 0 } open)
        {
            return $"at the source, a transaction is open in {CopyReport.Some(open.Keys)}";
        }

        string[] groups = [.. terms.Source.Groups.List().Where(static group => group.HasMembers).Select(static group => group.Id)
            .Intersect(point.Groups.Select(static group => group.Id))];
        if (groups.Length > 0) return $"at the source, these groups have members: {CopyReport.Some(groups)}";
        return isStanding ? null : "the source must have no new records or commits for 5 s";
    }

    /// <summary>A copy with a retention of its own may have deleted records that the source still has.</summary>
    private void CompareStarts(Point point)
    {
        Dictionary<string, TopicProperties> own = rounds.Set.Topics.Select(mirror => (mirror.Note.Name, mirror.PropertiesUnder(terms)))
            .Where(static each => !each.Item2.FollowsStart).ToDictionary();
        if (own.Count == 0) return;
        var starts = terms.Destination.Topics.ListOffsets([.. Ends(point).Keys], OffsetKind.LogStart);
        foreach (PointTopic topic in point.Topics.Where(topic => own.ContainsKey(topic.Name)))
        {
            bool isChosen = own[topic.Name].Own.Any(static name => name.StartsWith("retention.", StringComparison.Ordinal));
            foreach ((int index, PointPartition partition) in topic.Partitions.Index())
            {
                var start = starts[new(topic.Name, index)];
                if (start.Offset <= partition.Start) continue;
                string text = $"{topic.Name}-{index}: the retention here has deleted the offsets {partition.Start} to {start.Offset - 1}, "
                    + "which the source still has.";
                if (isChosen) report.Warn(text);
                else RequireNone([new(ProblemKind.Records, text)]);
            }
        }
    }

    /// <summary>Only the operator knows whether a group has read on here, or was reset at the source while no mirror ran.</summary>
    private void CompareOffsets(Point point)
    {
        var here = new OffsetCopy(terms.Destination, report).Fetch(point.Groups);
        foreach (PointGroup group in point.Groups)
        {
            var ahead =
                from ours in here[@group.Id].Offsets
                join theirs in @group.Offsets on ours.Key() equals theirs.Key()
                where ours.Offset > theirs.Offset
                select (ours, theirs.Offset);
            foreach ((GroupOffset ours, long theirs) in ahead)
            {
                report.Warn($"{ours.Key()}: the group {group.Id} goes on at offset {ours.Offset}, and has {theirs} at the source. "
                    + "If it was reset there, reset it here too, or it skips records.");
            }
        }
    }

    private void RequireNone(IEnumerable<CopyProblem> problems)
    {
        if (!problems.Any()) return;
        report.Problems(problems);
        throw new CommandFailure(
            "Nothing was promoted. Mend the errors above, or leave those topics out. mirror stop accepts an incomplete copy.");
    }
}
