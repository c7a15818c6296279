namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>Runs histories.</summary>
public static class LogSimulator
{
    private const int ActsShown = 12;

    /// <summary>
    /// Runs the history of one seed; <paramref name="tell"/> receives a description of every action. When <paramref name="home"/> names an
    /// empty directory, the history uses real files, which cannot lose power.
    /// </summary>
    public static LogResult Run(ulong seed, Action<string>? tell = null, string? home = null, bool isWindows = false)
    {
        LogHistory history = new(seed, tell, home, isWindows);
        string? violation = null;
        try
        {
            history.Run();
        }
        catch (Exception failure) when (failure is InvariantViolation or InvalidOperationException or ArgumentException
            or NullReferenceException or IndexOutOfRangeException or KeyNotFoundException or IOException)
        {
            // Inside the storage, too, a broken invariant shows as an exception.
            string what = failure is InvariantViolation ? failure.Message : failure.ToString();
            violation = $"{what}\n    after {string.Join("; ", history.Actions.TakeLast(ActsShown))}";
        }

        return new LogResult(history.Actions, history.Records, violation);
    }

    /// <summary>
    /// The first seed from <paramref name="first"/> to before <paramref name="end"/> whose history breaks something, and what; null when
    /// none does.
    /// </summary>
    public static string? FirstViolation(ulong first, ulong end)
    {
        for (ulong seed = first; seed < end; seed++)
        {
            if (Run(seed) is { Violation: { } violation }) return $"seed {seed}: {violation}";
        }

        return null;
    }
}
