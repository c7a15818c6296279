using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>mirror run: repeats rounds until the command is ended, or no mirror of the source is left.</summary>
public sealed class MirrorRun(MirrorRounds rounds, ICopier copier, CopyReport report)
{
    private const int RoundMs = 5_000;
    private const int SayEveryMs = 60_000;

    /// <summary>Whether the last round lacked nothing. It gives the exit code.</summary>
    public bool IsHealthy { get; private set; } = true;

    public void Run()
    {
        rounds.Set.HoldsStarts = true;
        PointTopic[]? first = rounds.FollowTopics();
        IsHealthy = !rounds.Set.FindProblems().Any();
        if (!IsHealthy && rounds.Set.Topics.Count == 0) return;
        for (long sayAtMs = 0; rounds.Set is not { Topics.Count: 0, Stopped: > 0 }; first = null)
        {
            long beganMs = report.NowMs;
            List<CopyProblem>? problems = null;
            report.Try("The mirror will try again.", () => problems = rounds.Apply(rounds.Reader.Read(first ?? rounds.FollowTopics())));
            IsHealthy = problems is [];
            if (report.IsDryRun) return;
            if (!IsHealthy) sayAtMs = 0;
            if (IsHealthy && report.NowMs >= sayAtMs)
            {
                report.Say(
                    $"All records and offsets that {CopyReport.Count(rounds.Set.Topics.Count, "topic")} had at {CopyReport.Time(beganMs)} "
                    + $"were copied within {report.NowMs - beganMs} ms. {CopyReport.Size(copier.Bytes)} so far.");
                sayAtMs = report.NowMs + SayEveryMs;
            }

            report.Pause((int)Math.Clamp(beganMs + RoundMs - report.NowMs, 0, RoundMs));
        }

        report.Say("All mirrors of this source have been promoted or stopped.");
    }
}
