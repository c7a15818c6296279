namespace KafkaCompatBroker.Simulation.Replication.Tiered;

/// <summary>Runs histories of clusters whose topic is tiered.</summary>
public static class TieredSimulator
{
    /// <inheritdoc cref="ClusterSimulator.FirstViolation"/>
    public static string? FirstViolation(ulong first, ulong end)
    {
        for (ulong seed = first; seed < end; seed++)
        {
            if (ClusterSimulator.Run(seed, isTiered: true) is { Violation: { } violation }) return $"seed {seed}: {violation}";
        }

        return null;
    }
}
