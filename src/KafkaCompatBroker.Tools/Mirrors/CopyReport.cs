using KafkaCompatBroker.Client;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>What a command that copies tells its user, and whether it has failed in part. Thread-safe.</summary>
/// <param name="context">The run.</param>
/// <param name="isDryRun">Whether nothing may be changed.</param>
/// <param name="isEnded">Whether a signal has ended the command.</param>
internal sealed class CopyReport(ToolContext context, bool isDryRun, Func<bool> isEnded)
{
    // A mirror meets the same problem in every round, and repeats it only now and then.
    private const int RepeatMs = 600_000;
    private const int StepMs = 100;

    private readonly HashSet<string> _said = [];
    private long _forgetAtMs;

    public bool IsDryRun => isDryRun;

    public long NowMs => context.NowMs;

    public bool HasProblems { get; set; }

    public int ExitCode => HasProblems ? 1 : 0;

    /// <summary>A time as all these commands print it, and as --at reads it.</summary>
    public static string Time(long ms) => $"{DateTimeOffset.FromUnixTimeMilliseconds(ms):yyyy-MM-dd'T'HH:mm:ss.fff'Z'}";

    public static string Span(long ms) => ms switch
    {
        < 120_000 => $"{Math.Max(0, ms) / 1000} s",
        < 7_200_000 => $"{ms / 60_000} min",
        < 172_800_000 => $"{ms / 3_600_000} h",
        _ => $"{ms / 86_400_000} days",
    };

    public static string Count(long number, string noun) => $"{number} {noun}{(number == 1 ? "" : "s")}";

    public void Say(string line) => context.Say(line);

    public void Warn(string text) => LogOnce("WARN", text);

    /// <summary>Something was not copied, so the exit code is 1.</summary>
    public void Problem(string text)
    {
        HasProblems = true;
        LogOnce("ERROR", text);
    }

    /// <summary>The problems of a topic's partitions, with one line for each different one. Null stands for none.</summary>
    public void Problems(string topic, IEnumerable<string?> ofPartitions)
    {
        foreach (string line in Lines(ofPartitions)) Problem($"{topic}, {line}");
    }

    public static IEnumerable<string> Lines(IEnumerable<string?> ofPartitions) =>
        from each in ofPartitions.Index()
        where each.Item is not null
        group each.Index by each.Item into same
        select same.Count() == 1 ? $"partition {same.First()}: {same.Key}" : $"{same.Count()} partitions: {same.Key}";

    /// <summary>Does work whose failure is a problem, after which the command goes on. Returns whether it succeeded.</summary>
    public bool Try(string failure, Action work, bool isOptional = false)
    {
        try
        {
            work();
            return true;
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            string text = $"{failure} {(cause is ServerErrorException ? KafkaErrors.WithName(cause) : cause.Message)}";
            if (isOptional) Warn(text);
            else Problem(text);
            return false;
        }
    }

    /// <summary>Makes a change and says so, or in a dry run only says what it would do.</summary>
    public void Change(string what, string verb, Action change)
    {
        Say(isDryRun ? $"Would {verb} {what}" : $"Going to {verb} {what}");
        if (!isDryRun) change();
    }

    /// <exception cref="OperationCanceledException">The command has been ended.</exception>
    public void Pause(int ms)
    {
        for (; ms > 0 && !isEnded(); ms -= StepMs) Thread.Sleep(Math.Min(ms, StepMs));
        if (isEnded()) throw new OperationCanceledException();
    }

    private void LogOnce(string level, string text)
    {
        lock (_said)
        {
            if (NowMs >= _forgetAtMs)
            {
                _said.Clear();
                _forgetAtMs = NowMs + RepeatMs;
            }

            if (_said.Add(text)) context.Log(level, text);
        }
    }
}
