using KafkaCompatBroker.Simulation.Copies;

namespace KafkaCompatBroker.Simulation.Console;

/// <summary>Histories of mirrors and backups, one after the other.</summary>
internal static class CopyRuns
{
    /// <returns>The number of histories with a violation.</returns>
    public static int Run(RunOptions options)
    {
        RunTally tally = new();
        HashSet<string> broken = [];
        for (ulong seed = options.First; seed <= options.Last; seed++)
        {
            string? violation = CopySimulator.Run(seed, options.IsVerbose ? System.Console.WriteLine : null);
            if (violation is not null) broken.Add(violation.Split(':')[0]);
            tally.Add(violation, $"copies --seeds {seed}-{seed}");
        }

        tally.Report("histories", "mirrors and backups", $"{broken.Count} broken promises");
        return tally.Violations;
    }
}
