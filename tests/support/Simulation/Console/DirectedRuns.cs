using KafkaCompatBroker.Simulation.Replication;

namespace KafkaCompatBroker.Simulation.Console;

/// <summary>Histories of clusters that have a director of their own, one after the other.</summary>
internal static class DirectedRuns
{
    /// <returns>The number of histories with a violation.</returns>
    public static int Run(string verb, Func<ulong, Action<string>?, ClusterResult> run, RunOptions options)
    {
        long events = 0;
        TraceHash hash = new();
        RunTally tally = new();
        for (ulong seed = options.First; seed <= options.Last && tally.GoesOn; seed++)
        {
            ClusterResult result = run(seed, options.IsVerbose ? System.Console.WriteLine : null);
            events += result.Events;
            hash.Add((long)result.Hash);
            tally.Add(result.Violation, $"{verb} --seeds {seed}-{seed}");
        }

        tally.Report("histories", $"{events} events", $"hash {hash.Value:x16}");
        return tally.Violations;
    }
}
