namespace KafkaCompatBroker.Simulation.Replication.Mirrored;

/// <summary>Runs histories of clusters whose topic is a copy that is stopped during the faults. In every fourth it is tiered.</summary>
public static class MirrorSimulator
{
    /// <inheritdoc cref="ClusterSimulator.FirstViolation"/>
    public static string? FirstViolation(ulong first, ulong end)
    {
        for (ulong seed = first; seed < end; seed++)
        {
            ClusterResult result = ClusterSimulator.Run(seed, isTiered: seed % 4 == 3, isMirrored: true);
            if (result.Violation is { } violation) return $"seed {seed}: {violation}";
        }

        return null;
    }
}
