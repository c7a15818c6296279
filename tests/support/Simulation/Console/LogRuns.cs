using KafkaCompatBroker.Simulation.Logs;

namespace KafkaCompatBroker.Simulation.Console;

/// <summary>Histories of logs, one after the other.</summary>
internal static class LogRuns
{
    /// <returns>The number of histories with a violation.</returns>
    public static int Run(RunOptions options)
    {
        Action<string>? tell = options.IsVerbose ? System.Console.WriteLine : null;
        (long acts, long records) = (0, 0);
        RunTally tally = new();
        for (ulong seed = options.First; seed <= options.Last && tally.GoesOn; seed++)
        {
            LogResult result = LogSimulator.Run(seed, tell, isWindows: options.IsWindows);
            (acts, records) = (acts + result.Acts.Count, records + result.Records);
            tally.Add(result.Violation, $"logs --seeds {seed}-{seed}{(options.IsWindows ? " --windows" : "")}");
        }

        tally.Report("histories", $"{acts} acts, {records} records", $"{acts / RunTally.Seconds:0} acts/s");
        return tally.Violations;
    }
}
