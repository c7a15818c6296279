using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.Recovery;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>Opens the log of a partition that the store does not have. The caller holds the lock of its name.</summary>
internal sealed class LogCreation(Housekeeping housekeeping, FutureLogs futures, LogDeletions deletions, IncompleteLogs incomplete)
{
    /// <summary>An empty log, unless the directory has records of that topic id: a log that was taken back, or a future log.</summary>
    /// <exception cref="StorageException">The directory has failed.</exception>
    /// <exception cref="DiskFullException">There is no room for another log.</exception>
    public PartitionLog Create(TopicPartition name, Uuid topicId, LogConfig config, LogDirectory directory, long wallClockMs)
    {
        if (directory.Failure is { } failure) throw failure;

        IFileStore store = directory.Store;
        string path = Path.Combine(directory.Path, name.ToString());
        directory.RequireNameFor(name);
        try
        {
            bool isThere = store.DirectoryExists(path) && !SetAsideIfOfAnotherTopic();
            if (!isThere)
            {
                directory.Postponed.Remove(name);
                housekeeping.Forget(directory, name);
                isThere = futures.Adopt(directory, path, name, topicId);
            }

            store.CreateDirectory(path);

            // Writing empties the file first, so a full disk or a power loss could erase the id of existing records.
            bool hasId = topicId == Uuid.Zero || (isThere && PartitionMetadata.Read(store, path) == topicId);
            if (!hasId) PartitionMetadata.Write(store, path, topicId, durable: false);
            return Open(topicId, isThere);
        }
        catch (StorageException cause)
        {
            throw directory.Environment.Fence("create log", cause);
        }

        // A deleted log keeps its name if the disk was too full for the rename.
        bool SetAsideIfOfAnotherTopic()
        {
            Uuid storedId = PartitionMetadata.Read(store, path);
            if (storedId == Uuid.Zero && directory.Postponed.Contains(name))
            {
                using PartitionLog unnamed = Open(storedId, isThere: true);
                if (!deletions.KeepIfTopicIdIsLost(unnamed)) return false;

                // The records may also be those of this topic, which then lacks them.
                incomplete.NotePostponed(name, loadedEnd: 0);
            }
            else
            {
                if (storedId == topicId || storedId == Uuid.Zero || topicId == Uuid.Zero) return false;
                deletions.KeepInFavourOf(topicId, Open(storedId, isThere: true));
            }

            return store.DirectoryExists(path) ? throw directory.Failure ?? (IOException)new DiskFullException(path) : true;
        }

        PartitionLog Open(Uuid id, bool isThere)
        {
            // The failed attempt to load a postponed log may have changed its files, so a clean shutdown no longer counts for it.
            RunEnding ending = directory.NoCheckpoint.Ending;
            if (directory.Postponed.Contains(name)) return directory.LoadLog(path, name, id, config, ending, wallClockMs);

            // Nothing shows a power loss in a log that is taken back, so it keeps as much as after a kill.
            LogLoader loader = directory.LoaderOf(path, name, config, wallClockMs);
            LoadedLog loaded = isThere ? loader.Load(new(RunEnding.Killed, LogStartOffset: StrayStart.Read(store, path))) : loader.Create();
            return new PartitionLog(directory.Environment, name, id, path, config, loaded);
        }
    }
}
