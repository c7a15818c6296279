using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>mirror promote: waits until nothing uses the source, copies the rest, compares, and makes the topics writable.</summary>
public sealed class Promotion(MirrorRounds rounds, MirrorTerms terms, CopyReport report)
{
    private const int PollMs = 500;
    private const int StartPollMs = 50;
    private const int StartTimeoutMs = 10_000;

    private readonly MirrorVerification _verification = new(terms, rounds.Reader, report);
    private readonly SourceActivity _activity = new(terms.Source, report);

    /// <param name="deadlineMs">The monotonic time at which to give up waiting for the source.</param>
    public void Run(long deadlineMs)
    {
        if (!rounds.Mirrors.Describe().Topics.Any(note => note.SourceClusterId == terms.Source.Id))
        {
            throw new CommandFailure($"No topic here is a mirror of the cluster {terms.Source.Id}. Begin with kafka-broker mirror run.");
        }

        _verification.AskForOwnGroups();
        Point? point = ApplyLastPoint(deadlineMs);
        if (point is not null) Promote(point);
        else report.Say(rounds.Set.Stopped > 0 ? "The topics have already been promoted or stopped." : "No topic is a mirror yet.");
        if (!report.IsDryRun) FindLateRecords(point);
    }

    private static CommandFailure Refusal() =>
        new("Nothing was promoted. Fix the errors above, and run this command again.");

    /// <summary>Returns the point, or null if nothing is left to promote.</summary>
    private Point? ApplyLastPoint(long deadlineMs)
    {
        // A dry run watches the source only as long as it takes to see that it is idle.
        long? watchedUntilMs = null;
        for (string? shown = null; ;)
        {
            rounds.SynchronizeTopics();
            RequireRecords(rounds.Set.FindProblems().Concat(
                from name in report.IsDryRun ? [] : rounds.Set.Unmatched()
                select new CopyProblem(ProblemKind.Records, $"{name} of --topics is no mirror of this source.")));
            if (rounds.Set.Topics.Count == 0) return null;
            Point point = rounds.ReadPoint(awaitsTransactions: false);
            report.Problems(point.AllProblems());
            if (!point.IsComplete()) throw Refusal();
            IEnumerable<string> obstacles = _activity.FindObstacles(point, rounds.Reader.Groups.Active);
            watchedUntilMs ??= point.ReadAtMs + SourceActivity.IdleMs;
            if (report.IsDryRun && (point.ReadAtMs >= watchedUntilMs || report.NowMs >= deadlineMs))
            {
                foreach (string each in obstacles) report.Say($"Would wait: {each}.");
            }
            else if (obstacles.FirstOrDefault() is { } obstacle)
            {
                if (obstacle != shown) report.Say($"Waiting: {shown = obstacle}.");
                if (!report.IsDryRun && report.NowMs >= deadlineMs)
                {
                    throw new CommandFailure($"Nothing was promoted within the timeout: {obstacle}.");
                }

                report.Pause(_activity.IdleAtMs <= point.ReadAtMs ? PollMs : (int)Math.Clamp(_activity.IdleAtMs - report.NowMs, 0, PollMs));
                continue;
            }

            rounds.SynchronizeTopics(isFull: true);
            if (rounds.Apply(point, isLast: true) is not { } problems) continue;
            RequireRecords(problems);
            return point;
        }
    }

    private void Promote(Point point)
    {
        HashSet<string> names = [.. point.Topics.Select(static topic => topic.Name)];
        MirroredTopic[] mirrors = [.. rounds.Set.Topics.Where(mirror => mirror.IsDeleted || names.Contains(mirror.Note.Name))];
        if (rounds.Schemas.Accept(mirrors.ToArray(static mirror => mirror.Named), "promoted").Length < mirrors.Length) throw Refusal();
        if (!report.IsDryRun) AwaitStarts(mirrors);
        if (!report.IsDryRun && !_verification.Judge(rounds.ReadPoint(awaitsTransactions: false))) throw Refusal();
        string[] stopped = rounds.Mirrors.Stop(mirrors.ToArray(static mirror => mirror.Note));
        report.Say($"{(report.IsDryRun ? "Would promote" : "Promoted")} {CopyReport.Count(stopped.Length, "topic")}, "
            + $"with the offsets of {CopyReport.Count(point.Groups.Count, "group")}: {string.Join(", ", stopped)}");
        if (stopped.Contains(terms.Source.RegistryTopic)
            && rounds.Mirrors.Describe().Topics.Any(note => terms.IsOfSource(note) && !note.IsStopped && !stopped.Contains(note.Name)))
        {
            report.Warn("Both registries now give out the same schema ids. Register none at the source until all topics are promoted.");
        }
    }

    /// <summary>Waits until each log start offset has reached the source's.</summary>
    private void AwaitStarts(MirroredTopic[] mirrors)
    {
        List<PartitionCopy> waiting = [.. mirrors.SelectMany(static mirror => mirror.Copies)
            .Where(static copy => copy is { Rules.FollowsStart: true, StartMax: > 0 })];
        for (long deadlineMs = report.NowMs + StartTimeoutMs; waiting.Count > 0 && report.NowMs < deadlineMs; report.Pause(StartPollMs))
        {
            var starts = terms.Destination.Topics.ListOffsets(waiting.ToArray(static copy => copy.Key), OffsetKind.LogStart);
            waiting.RemoveAll(copy => starts[copy.Key].Offset >= copy.StartMax);
        }
    }

    /// <summary>Compares the topics that have grown since the last point, and those that an earlier command has stopped.</summary>
    private void FindLateRecords(Point? last)
    {
        Dictionary<TopicPartition, PointPartition> compared = last?.AllPartitions() ?? [];
        Point now = rounds.Reader.Read(awaitsTransactions: false);
        PointTopic[] late = [.. now.Topics.Where(topic => rounds.Set.IsStopped(topic) || !topic.IsComplete()
            || topic.Keys().Any(key => compared.GetValueOrDefault(key)?.End != topic.Partitions[key.Partition].End))];
        if (late.Length > 0) _verification.FindLosses(now with { Topics = late });
        foreach (PointTopic topic in late.Where(topic => !rounds.Set.IsStopped(topic) && !compared.ContainsKey(new(topic.Name, 0))))
        {
            report.Problem($"{topic.Name} has just been created at the source, and is not promoted. Run this command again.");
        }
    }

    /// <summary>Refuses if records are missing. Other problems are warnings here, because the comparison judges them later.</summary>
    private void RequireRecords(IEnumerable<CopyProblem> problems)
    {
        ILookup<bool, CopyProblem> isFatal = problems.ToLookup(problem => problem.Kind == ProblemKind.Records || report.IsDryRun);
        foreach (CopyProblem problem in isFatal[false]) report.Warn(problem.Text);
        report.Problems(isFatal[true]);
        if (isFatal.Contains(true)) throw Refusal();
    }
}
