namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>Runs histories of mirrors (even seeds) and of backups (odd seeds).</summary>
public static class CopySimulator
{
    /// <summary>The promise that the history of a seed breaks; null if it breaks none.</summary>
    public static string? Run(ulong seed, Action<string>? tell = null)
    {
        CopyHistory history = new(seed, tell);
        try
        {
            if (history.IsMirror) new MirrorOperator(history).Run();
            else new BackupOperator(history).Run();
            return null;
        }
        catch (Exception failure) when (failure is InvariantViolation or SystemException)
        {
            return failure is InvariantViolation ? failure.Message : failure.ToString();
        }
    }

    /// <summary>The first seed from <paramref name="first"/> to before <paramref name="end"/> that breaks a promise, and which.</summary>
    public static string? FirstViolation(ulong first, ulong end)
    {
        for (ulong seed = first; seed < end; seed++)
        {
            if (Run(seed) is { } violation) return $"seed {seed}: {violation}";
        }

        return null;
    }
}
