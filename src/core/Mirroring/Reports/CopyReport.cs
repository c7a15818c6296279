namespace KafkaCompatBroker.Mirroring.Reports;

/// <summary>
/// The output and the clocks of a command that copies. Nothing that was reported can be read back, so no decision depends on it.
/// </summary>
/// <param name="isDryRun">Whether nothing may be changed.</param>
public abstract class CopyReport(bool isDryRun)
{
    private const int NamesShown = 5;

    public bool IsDryRun => isDryRun;

    /// <summary>The monotonic time, for deadlines and durations.</summary>
    public abstract long NowMs { get; }

    /// <summary>The Unix time, for what is stored or shown.</summary>
    public abstract long WallClockMs { get; }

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

    public static string Size(double bytes) => bytes switch
    {
        >= 1e12 => $"{bytes / 1e12:0.0} TB",
        >= 1e9 => $"{bytes / 1e9:0.0} GB",
        >= 1e6 => $"{bytes / 1e6:0.0} MB",
        _ => $"{bytes / 1e3:0.0} kB",
    };

    public static string Some<T>(IReadOnlyCollection<T> names) =>
        string.Join(", ", names.Take(NamesShown)) + (names.Count > NamesShown ? $" and {names.Count - NamesShown} more" : "");

    public abstract void Say(string line);

    public abstract void Warn(string text);

    /// <summary>Something was not copied, so the exit code is 1.</summary>
    public abstract void Problem(string text);

    /// <summary>Shows the progress of long work now and then, until it is called with null.</summary>
    public abstract void ShowProgress(Func<string>? text);

    /// <exception cref="OperationCanceledException">The command has been ended.</exception>
    public abstract void Pause(int ms);

    /// <summary>State that an application keeps outside Kafka may be newer than the topics that have just become writable.</summary>
    internal void AdviseOnLocalState() => Say(
        "Before a Kafka Streams application of these topics starts, delete the state.dir of every instance, or it may skip work. "
        + "A connector that acknowledges to its source, such as Debezium on PostgreSQL, cannot replay, and needs a new snapshot.");

    public void Problems(IEnumerable<CopyProblem> problems)
    {
        foreach (CopyProblem problem in problems) Problem(problem.Text);
    }

    /// <summary>Does work after whose failure the command goes on. Returns the cause of the failure, or null.</summary>
    public abstract string? Attempt(Action work);

    /// <summary>Does work, and reports its failure. Returns whether it succeeded.</summary>
    public bool Try(string failure, Action work, bool isOptional = false)
    {
        if (Attempt(work) is not { } cause) return true;
        if (isOptional) Warn($"{failure} {cause}");
        else Problem($"{failure} {cause}");
        return false;
    }

    /// <summary>Makes a change and says so, or in a dry run only says what it would do.</summary>
    public void Change(string what, string verb, Action change)
    {
        Say(isDryRun ? $"Would {verb} {what}" : $"Going to {verb} {what}");
        if (!isDryRun) change();
    }
}
