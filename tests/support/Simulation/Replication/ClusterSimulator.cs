namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>The result of one seed.</summary>
/// <param name="Hash">The whole history in one number.</param>
/// <param name="Events">How many events it had.</param>
/// <param name="Acknowledged">How many writes were acknowledged to clients.</param>
/// <param name="Reached">The situations that it reached.</param>
/// <param name="Violation">The violated invariant; null when there is none.</param>
public sealed record ClusterResult(ulong Hash, int Events, int Acknowledged, IReadOnlySet<Situation> Reached, string? Violation)
{
    /// <summary>How many replicas the balancer has begun to add.</summary>
    public int BalancerMoves { get; init; }
}

/// <summary>Runs histories of clusters.</summary>
public static class ClusterSimulator
{
    /// <summary>Runs the history of one seed; <paramref name="tell"/> receives a description of every event.</summary>
    public static ClusterResult Run(
        ulong seed, SimulationForm form = SimulationForm.Short, Action<string>? tell = null, bool isWindows = false, bool isTiered = false,
        bool hasBalancer = false, bool isMirrored = false)
    {
        ClusterHistory history = new(seed, isTiered, hasBalancer, isMirrored) { Tell = tell, IsWindows = isWindows };
        return Play(history, () => history.Run(faultyMs: form == SimulationForm.Short ? 2_000 : 60_000));
    }

    internal static ClusterResult Play(ClusterHistory history, Action run)
    {
        // A test runner's context would take what follows an await to other threads.
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        run();
        SynchronizationContext.SetSynchronizationContext(context);
        Timeline timeline = history.Timeline;
        string? violation = timeline.Failure is InvariantViolation known ? known.Message : timeline.Failure?.ToString();
        return new ClusterResult(timeline.Trace.Value, timeline.Events, history.Promises.Count, history.Reached, violation)
        {
            BalancerMoves = history.BalancerMoves,
        };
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
