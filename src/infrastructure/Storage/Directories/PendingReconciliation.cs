using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>What is known about the writes that were not fsynced when a broker stopped.</summary>
public enum WriteLoss
{
    /// <summary>The shutdown was clean, or it is proven that only the process was killed.</summary>
    None,

    /// <summary>There is no proof either way, as after every kill on Windows and macOS.</summary>
    Possible,

    /// <summary>The page cache is gone, as after a power failure.</summary>
    Likely,
}

/// <summary>
/// Remembers that the coordinators have not yet been compared with logs that may have lost writes. Loading the logs replaces the
/// evidence of the last run, so empty files in the log directories keep the conclusion over any restart. Its methods wait for the disk.
/// </summary>
public sealed class PendingReconciliation
{
    private const string PossibleFile = "reconciliation-pending";
    private const string LikelyFile = "transaction-abort-pending";

    private readonly IReadOnlyList<LogDirectory> _directories;
    private readonly HashSet<LogDirectory> _withoutPageCache = [];

    /// <summary>Reads the evidence. Call it before the logs are loaded.</summary>
    public PendingReconciliation(IReadOnlyList<LogDirectory> directories)
    {
        _directories = directories;
        foreach (LogDirectory directory in directories)
        {
            directory.Attempt("read run record", () =>
            {
                if (directory.LastRun.Ending != RunEnding.Unknown || LacksRunRecordForAReason(directory)) return;
                if (RunRecord.ShowsLossOfPageCache(directory.Store)) _withoutPageCache.Add(directory);
            });
        }
    }

    /// <summary>Valid after <see cref="Begin"/>.</summary>
    public WriteLoss Loss { get; private set; }

    /// <summary>Whether the records of producers are refused everywhere.</summary>
    public bool AreAllDirectoriesFull => _directories.All(static directory => !directory.IsOffline && directory.Reserve.IsReached);

    /// <summary>Call it when the logs are loaded, and before anything can close them cleanly.</summary>
    public void Begin()
    {
        foreach (LogDirectory directory in _directories)
        {
            // A new directory has no run record either.
            bool isInDoubt = !directory.WasCleanShutdown && directory.PreviousBrokerEpoch < 0
                && (directory.LogCount > 0 || !directory.Postponed.IsEmpty);
            WriteLoss loss = !isInDoubt ? WriteLoss.None : _withoutPageCache.Contains(directory) ? WriteLoss.Likely : WriteLoss.Possible;
            directory.Attempt("note pending reconciliation", () =>
            {
                if (MarkOf(directory, LikelyFile).IsSet) loss = WriteLoss.Likely;
                else if (loss == WriteLoss.None && MarkOf(directory, PossibleFile).IsSet) loss = WriteLoss.Possible;
                Store(directory, loss);
            });
            if (loss > Loss) Loss = loss;
        }
    }

    /// <summary>Records what the next startup still has to reconcile.</summary>
    public void End(WriteLoss remaining)
    {
        if (Loss == remaining) return;
        Loss = remaining;
        foreach (LogDirectory directory in _directories)
        {
            directory.Attempt("note pending reconciliation", () =>
            {
                MarkOf(directory, PossibleFile).Change(directory.Path, remaining != WriteLoss.None);
                MarkOf(directory, LikelyFile).Change(directory.Path, isWanted: false);
            });
        }
    }

    // Apache Kafka writes none. A startup that is in doubt removes it, and writes the next one only when the broker has registered.
    private static bool LacksRunRecordForAReason(LogDirectory directory) =>
        !directory.Store.FileExists(Path.Combine(directory.Path, RunRecord.FileName))
        && (MarkOf(directory, PossibleFile).IsSet || WasLastUsedByKafka(directory));

    // This broker writes a checksum with each checkpoint of leader epochs, and Kafka deletes those when it starts.
    private static bool WasLastUsedByKafka(LogDirectory directory)
    {
        // The metadata log is already open, and lost+found may be unreadable.
        string[][] logs =
        [
            .. from name in directory.Store.DirectoryNames(directory.Path)
               where name is [.., >= '0' and <= '9'] && name != $"{MetadataTopic.Partition}"
               select directory.Store.FileNames(Path.Combine(directory.Path, name)),
        ];
        return logs.Any(static files => files.Contains(EpochCheckpoint.FileName))
            && logs.All(static files => EpochCheckpoint.ChecksumsIn(files) is []);
    }

    private static void Store(LogDirectory directory, WriteLoss loss)
    {
        if (loss != WriteLoss.None) MarkOf(directory, loss == WriteLoss.Likely ? LikelyFile : PossibleFile).Set(directory.Path);
    }

    private static LogMark MarkOf(LogDirectory directory, string fileName) =>
        new(directory.Store, fileName, directory.Store.FileExists(Path.Combine(directory.Path, fileName)));
}
