using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Mirrors.Clusters;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>mirror promote: waits until nothing uses the source, copies the rest, and makes the topics writable.</summary>
internal sealed class Promotion(MirrorRounds rounds, ClusterAccess source, CopyReport report)
{
    private const int StandMs = 5_000;
    private const int PollMs = 500;
    private const int NamesShown = 5;

    private Dictionary<TopicPartition, long> _ends = [];
    private string _lastWritten = "";
    private long _standsSinceMs;

    /// <param name="deadlineMs">When to give up waiting for the source.</param>
    public void Run(long deadlineMs)
    {
        if (AwaitStillSource(deadlineMs) is not { } point) return;
        rounds.Apply(point);
        RequireNoProblem();
        string[] stopped = rounds.Mirrors.Stop([.. rounds.Set.Topics.Select(static mirror => mirror.Note)]);
        report.Say($"{(report.IsDryRun ? "Would promote" : "Promoted")} {CopyReport.Count(stopped.Length, "topic")}: "
            + $"{string.Join(", ", stopped)}");
        if (report.IsDryRun) return;
        PointTopic[] topics = [.. rounds.Reader.ReadTopics().IntersectBy(stopped, static topic => topic.Name)];
        Point after = rounds.Reader.Read(topics, awaitsTransactions: false);
        foreach (PointTopic topic in after.Topics) report.Problems(topic.Name, topic.Partitions.Select(static each => each.Problem));
        foreach ((TopicPartition partition, long end) in Ends(after).Where(each => each.Value > _ends.GetValueOrDefault(each.Key)))
        {
            report.Problem($"{partition}: the offsets {_ends.GetValueOrDefault(partition)} to {end - 1} were written too late, "
                + "and are only at the source.");
        }
    }

    private static Dictionary<TopicPartition, long> Ends(Point point) => point.Topics
        .SelectMany(static topic => topic.Partitions.Select((partition, index) => (new TopicPartition(topic.Name, index), partition.End)))
        .ToDictionary();

    private static string Some<T>(IReadOnlyCollection<T> names) =>
        string.Join(", ", names.Take(NamesShown)) + (names.Count > NamesShown ? $" and {names.Count - NamesShown} more" : "");

    /// <summary>Returns the last point, or null if nothing is left to promote.</summary>
    private Point? AwaitStillSource(long deadlineMs)
    {
        string? shown = null;
        for (bool wasStill = false; ;)
        {
            // The last point is read after the source was found still, so it has the offsets that the last members committed.
            PointTopic[] topics = rounds.FollowTopics(isThorough: wasStill);
            RequireNoProblem();
            if (topics.Length == 0)
            {
                report.Say(rounds.Set.Stopped > 0 ? "The topics have already been promoted or stopped." : "No topic is a mirror yet.");
                return null;
            }

            Point point = rounds.Reader.Read(topics, awaitsTransactions: false);
            foreach (PointTopic topic in point.Topics) report.Problems(topic.Name, topic.Partitions.Select(static each => each.Problem));
            RequireNoProblem();
            string? obstacle = FindObstacle(point);
            if (obstacle is null && wasStill) return point;
            wasStill = obstacle is null;
            if (obstacle is null) continue;
            if (obstacle != shown) report.Say($"Waiting: {shown = obstacle}.");
            if (report.NowMs >= deadlineMs) throw new ToolFailure($"Nothing was promoted within the timeout: {obstacle}.");
            report.Pause(PollMs);
        }
    }

    private string? FindObstacle(Point point)
    {
        Dictionary<TopicPartition, long> ends = Ends(point);
        string[] written =
            [.. ends.Where(each => each.Value != _ends.GetValueOrDefault(each.Key, -1)).Select(static each => each.Key.Topic).Distinct()];
        if (written.Length > 0) (_standsSinceMs, _lastWritten) = (point.TimeMs, _ends.Count == 0 ? "" : Some(written));
        _ends = ends;
        bool isStanding = point.TimeMs - _standsSinceMs >= StandMs;
        if (!isStanding && _lastWritten != "") return $"at the source, producers have written to {_lastWritten} in the last 5 s";
        if (rounds.Reader.FindOpenTransactions(ends) is { Count: > 0 } open)
        {
            return $"at the source, a transaction is open in {Some(open.Keys)}";
        }

        string[] groups = GroupCalls.WithMembers(source, point.Groups.Select(static group => group.Id).ToHashSet());
        if (groups.Length > 0) return $"at the source, these groups have members: {Some(groups)}";
        return isStanding ? null : "the source must have no new records for 5 s";
    }

    private void RequireNoProblem()
    {
        if (!report.HasProblems) return;
        throw new ToolFailure(
            "Nothing was promoted. Mend the errors above, or leave those topics out. mirror stop accepts an incomplete copy.");
    }
}
