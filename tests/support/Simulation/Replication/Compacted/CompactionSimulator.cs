namespace KafkaCompatBroker.Simulation.Replication.Compacted;

/// <summary>Runs histories of a compacted partition whose replicas are away for longer than delete.retention.ms.</summary>
public static class CompactionSimulator
{
    /// <inheritdoc cref="ClusterSimulator.FirstViolation"/>
    public static string? FirstViolation(ulong first, ulong end)
    {
        for (ulong seed = first; seed < end; seed++)
        {
            if (Run(seed, tell: null).Violation is { } violation) return $"seed {seed}: {violation}";
        }

        return null;
    }

    internal static ClusterResult Run(ulong seed, Action<string>? tell)
    {
        ClusterHistory cluster = new(seed) { Tell = tell, UncheckedPartitions = [CompactionHistory.Table] };
        CompactionHistory director = new(cluster);
        return ClusterSimulator.Play(cluster, () => cluster.Direct(director, director.RunAsync));
    }
}
