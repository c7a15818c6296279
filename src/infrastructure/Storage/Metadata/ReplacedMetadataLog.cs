using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Recovery;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>Keeps a metadata log whose committed records are about to be replaced. It may be the only one that has them.</summary>
public static class ReplacedMetadataLog
{
    /// <summary>Copies the segments and snapshots durably to a subdirectory, which Apache Kafka ignores. Returns its path.</summary>
    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public static string Keep(PartitionLog log, long wallClockMs)
    {
        IFileStore store = log.Environment.Store;
        string copy = PathIn(log.DirectoryPath, wallClockMs);
        SetAsideFiles files = new(log.Environment.Store, log.Environment.Logger, copy, wallClockMs);
        try
        {
            store.CreateDirectory(copy);
            foreach (string name in store.FileNames(log.DirectoryPath))
            {
                if (!SegmentName.TryParse(name, SegmentName.LogSuffix, out _) && !SnapshotName.TryParse(name, out _)) continue;
                using SafeFileHandle file = FileShortage.Retry(() => SharedFile.OpenRead(Path.Combine(log.DirectoryPath, name)));
                files.CopyTo(name, (position, bytes) => RandomAccess.Read(file, bytes, position), 0, (int)RandomAccess.GetLength(file));
            }

            store.SyncDirectory(log.DirectoryPath);
            return copy;
        }
        catch (DiskFullException)
        {
            if (store.DirectoryExists(copy)) store.DeleteDirectory(copy);
            throw;
        }
    }

    /// <summary>Moves all files of a log that is not open to such a subdirectory, and returns its path.</summary>
    public static string MoveAll(IFileStore store, string directory, long wallClockMs)
    {
        string copy = PathIn(directory, wallClockMs);
        store.CreateDirectory(copy);
        foreach (string name in store.FileNames(directory)) store.Rename(Path.Combine(directory, name), Path.Combine(copy, name));
        store.SyncDirectory(copy);
        store.SyncDirectory(directory);
        return copy;
    }

    private static string PathIn(string directory, long wallClockMs) =>
        Path.Combine(directory, FormattableString.Invariant($"replaced-{wallClockMs}"));
}
