using KafkaCompatBroker.Simulation.Replication;

namespace KafkaCompatBroker.Simulation.Console;

/// <summary>Histories of clusters, one after the other.</summary>
internal static class ReplicationRuns
{
    // The tests pin a seed for each situation that so few histories reach.
    private const ulong RareOneIn = 500;

    /// <returns>The number of histories with a violation.</returns>
    public static int Run(RunOptions options)
    {
        Action<string>? tell = options.IsVerbose ? System.Console.WriteLine : null;
        List<(Situation Situation, ulong Seed)> reached = [];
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
            reached.AddRange(result.Reached.Select(situation => (situation, seed)));
            string flags = (options.IsLong ? " --long" : "") + (options.IsWindows ? " --windows" : "")
                + (options.IsTiered ? " --tiered" : "") + (options.IsMirrored ? " --mirrored" : "");
            tally.Add(result.Violation, $"replication --seeds {seed}-{seed}{flags}");
        }

        tally.Report("histories", $"{events} events, {acknowledged} acknowledged writes", $"hash {hash.Value:x16}");
        ILookup<Situation, ulong> seeds = reached.ToLookup(entry => entry.Situation, entry => entry.Seed);
        Situation[] missed = [.. Enum.GetValues<Situation>().Where(situation => !seeds.Contains(situation))];
        if (missed.Length > 0) System.Console.WriteLine($"never reached: {string.Join(' ', missed)}");
        foreach (var rare in seeds.Where(situation => (ulong)situation.Count() * RareOneIn <= options.Last - options.First + 1))
        {
            System.Console.WriteLine($"rare: {rare.Key} in seeds {string.Join(' ', rare)}");
        }

        return tally.Violations;
    }
}
