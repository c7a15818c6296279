using KafkaCompatBroker.Simulation.Replication.Tiered;

namespace KafkaCompatBroker.Simulation.Replication.Restored;

/// <summary>Runs histories of a tiered partition whose nodes get older copies of their disks back.</summary>
public static class RestoreSimulator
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

    /// <summary>Runs the history of one seed; <paramref name="tell"/> receives a description of every event.</summary>
    public static ClusterResult Run(ulong seed, Action<string>? tell)
    {
        ClusterHistory cluster = new(seed, isRestored: true)
        {
            Tell = tell,
            UncheckedPartitions = [new(ClusterHistory.Topic, 0), RestoreHistory.Name, TieredChecks.MetadataPartition],
        };
        RestoreHistory director = new(cluster);
        return ClusterSimulator.Play(cluster, () => cluster.Direct(director, director.RunAsync));
    }
}
