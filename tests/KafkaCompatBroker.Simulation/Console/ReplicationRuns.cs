using KafkaCompatBroker.Simulation.Replication;

namespace KafkaCompatBroker.Simulation.Console;

/// <summary>Histories of clusters, one after the other.</summary>
internal static class ReplicationRuns
{
    /// <returns>The number of histories with a violation.</returns>
    public static int Run(RunOptions options)
    {
        Action<string>? tell = options.IsVerbose ? System.Console.WriteLine : null;
        HashSet<Situation> missed = [.. Enum.GetValues<Situation>()];
        (long events, long acknowledged) = (0, 0);
        TraceHash hash = new();
        RunTally tally = new();
        for (ulong seed = options.First; seed <= options.Last && tally.GoesOn; seed++)
        {
            ClusterResult result = ClusterSimulator.Run(
                seed, options.IsLong ? SimulationForm.Long : SimulationForm.Short, tell, options.IsWindows, options.IsTiered,
                isMirrored: options.IsMirrored);
            (events, acknowledged) = (events + result.Events, acknowledged + result.Acknowledged);
            hash.Add((long)result.Hash);
            missed.ExceptWith(result.Reached);
            string flags = (options.IsLong ? " --long" : "") + (options.IsWindows ? " --windows" : "")
                + (options.IsTiered ? " --tiered" : "") + (options.IsMirrored ? " --mirrored" : "");
            tally.Add(result.Violation, $"replication --seeds {seed}-{seed}{flags}");
        }

        tally.Report("histories", $"{events} events, {acknowledged} acknowledged writes", $"hash {hash.Value:x16}");
        if (missed.Count > 0) System.Console.WriteLine($"never reached: {string.Join(' ', missed)}");
        return tally.Violations;
    }
}
