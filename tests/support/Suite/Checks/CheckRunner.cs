using System.Diagnostics;
using KafkaCompatBroker.Suite.Targets;

namespace KafkaCompatBroker.Suite.Checks;

/// <summary>Runs checks, and decides what their results are worth.</summary>
internal static class CheckRunner
{
    public static Result Run(Target target, Check check, CancellationToken token)
    {
        long started = Stopwatch.GetTimestamp();
        using Session session = new(target, check.Subject, token);
        (Outcome outcome, string detail) = Play(session, check);
        return new Result(check.Feature, check.Name, outcome, detail)
        {
            Subject = check.Subject,
            Duration = Stopwatch.GetElapsedTime(started),
            Observed = session.Observed,
        };
    }

    /// <summary>The versions that the target advertises and that no check sends.</summary>
    public static IEnumerable<Result> Unchecked(Target target, IEnumerable<Check> checks) =>
        from subject in target.Offered.SelectMany(api => ApiVersion.In(api.Key, api.Value))
            .Except(checks.Select(check => check.Subject).OfType<ApiVersion>())
        let feature = subject.Api == ApiKey.Produce ? Feature.Producing : Feature.Cluster
        let reason = ApiTable.Find(subject.Api) is null ? "not an API of Apache Kafka 4.4"
            : "advertised, but not a version that Apache Kafka 4.4 serves"
        select new Result(feature, subject.ToString(), Outcome.Skipped, reason) { Subject = subject };

    private static (Outcome, string) Play(Session session, Check check)
    {
        try
        {
            if (check.Subject is { } subject)
            {
                Session.RequireAllowed(session.Target, subject.Api);
                if (session.Target.Served(subject.Api)?.Contains(subject.Version) != true)
                {
                    return (Outcome.NotOffered, "the broker does not advertise it");
                }
            }

            check.Run(session);
            if (!session.HasChecked) return (Outcome.Failed, "the scenario did not check a response to it");
            return (check.Subject is null || session.HasSubjectSucceeded ? Outcome.Passed : Outcome.RefusalPassed, "");
        }
        catch (CheckSkippedException skipped)
        {
            return (Outcome.Skipped, skipped.Message);
        }
        catch (CheckFailedException failure)
        {
            return (Outcome.Failed, failure.Message);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // A lost connection, or a response without the element that the scenario looks at.
            return (Outcome.Failed, $"{session.LastRequest}: {failure.Message}");
        }
    }
}
