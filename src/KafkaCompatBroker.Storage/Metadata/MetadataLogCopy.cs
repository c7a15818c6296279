using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>Keeps a metadata log whose committed records are about to be replaced. It may be the only one that has them.</summary>
public static class MetadataLogCopy
{
    /// <summary>Copies the segments and snapshots durably to a subdirectory, which Apache Kafka ignores. Returns its path.</summary>
    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public static string Keep(PartitionLog log, long nowMs)
    {
        IFileStore store = log.Environment.Store;
        string copy = Path.Combine(log.DirectoryPath, FormattableString.Invariant($"replaced-{nowMs}"));
        SetAsideFiles files = new(log.Environment, copy, nowMs);
        try
        {
            store.CreateDirectory(copy);
            foreach (string name in store.FileNames(log.DirectoryPath))
            {
                if (!SegmentName.TryParse(name, SegmentName.LogSuffix, out _) && !SnapshotName.TryParse(name, out _)) continue;
                using SafeFileHandle file = SharedFile.OpenRead(Path.Combine(log.DirectoryPath, name));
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
}
