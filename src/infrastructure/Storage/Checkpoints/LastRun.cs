using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

internal enum RunEnding
{
    /// <summary>The machine may have lost power, and with it any write that was not synced.</summary>
    Unknown,

    /// <summary>Only the process has ended. The kernel still has every write.</summary>
    Killed,

    /// <summary>Every log was synced and closed.</summary>
    Clean,
}

/// <summary>What the files of a log directory say of the process that used it last.</summary>
/// <param name="Ending">How it ended.</param>
/// <param name="BrokerEpoch">Its broker epoch; -1 if that is not known.</param>
/// <param name="LogsChecksum">After a kill, the <see cref="RunRecord.LogsChecksum"/> that it had.</param>
internal sealed record LastRun(RunEnding Ending = RunEnding.Unknown, long BrokerEpoch = -1, ulong LogsChecksum = 0)
{
    /// <summary>A clean shutdown writes recovery points. "rm -r *" removes them with the logs, and leaves the hidden marker.</summary>
    public bool WasEmptied { get; init; }

    /// <summary>Whether the files were copied after that run had begun and before its shutdown, so that they need not agree.</summary>
    public bool IsCopyOfRunningNode { get; init; }

    /// <summary>Changes nothing.</summary>
    public static LastRun Observe(IFileStore store) => ObserveEnding(store) with { IsCopyOfRunningNode = RunRecord.IsCopy(store) };

    private static LastRun ObserveEnding(IFileStore store)
    {
        if (CleanShutdownMarker.ReadEpoch(store) is not { } epoch)
        {
            return RunRecord.ReadOfThisMount(store) is { } record ? new(RunEnding.Killed, record.Epoch, record.Logs) : new();
        }

        return new(RunEnding.Clean, epoch) { WasEmptied = !store.FileExists(Path.Combine(store.Root, OffsetCheckpoint.RecoveryPointFile)) };
    }
}
