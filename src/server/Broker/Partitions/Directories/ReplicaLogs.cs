using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Creates and deletes the logs of replicas for the thread that applies the metadata, which must not hang in one log directory: work on
/// a directory that does not respond is left for later. One thread at a time.
/// </summary>
internal sealed class ReplicaLogs(int brokerId, LogStore logs)
{
    private readonly Dictionary<TopicPartition, Action> _undeleted = [];

    /// <summary>The log of a replica, created if it is not there; null when its directory does not respond.</summary>
    /// <exception cref="StorageException">The directory has failed.</exception>
    /// <exception cref="DiskFullException">The disk has no space for another log.</exception>
    public PartitionLog? Open(MetadataImage image, TopicImage topic, int index, LogConfig config, DirectoryChoice choice)
    {
        TopicPartition name = new(topic.Name, index);
        using IDisposable? reservation = logs.TryReserve(name);
        if (reservation is null || (_undeleted.TryGetValue(name, out Action? remove) && !TryRemove(name, remove))) return null;

        // A log with the same name and another topic id, or none, will be set aside or modified.
        PartitionLog? present = logs.Find(name);
        if (present is not null && present.TopicId != topic.Id && !logs.IsResponsive(name)) return null;

        bool isThere = present is not null && (present.TopicId == topic.Id || present.TopicId == Uuid.Zero);
        // What is left of an earlier assignment may have keys that have been erased since.
        bool isNew = topic.Partitions[index].AddingReplicas.Contains(brokerId);
        LogDirectory? directory =
            isThere ? null : (isNew ? null : logs.TakeBack(name, topic.Id)) ?? choice.For(image, name, topic.Partitions[index]);
        if (directory is not null && !directory.IsResponsive()) return null;

        PartitionLog log = logs.GetOrCreate(name, topic.Id, config, directory);
        log.FinishLoad(config);
        return log;
    }

    /// <summary>Calls <see cref="LogStore.Delete"/>, or leaves that to <see cref="DeleteLeftovers"/>.</summary>
    public void Delete(TopicPartition name, DeletedTopicFile.TopicData? keptAs) => TryRemove(name, () => logs.Delete(name, keptAs));

    /// <summary>Calls <see cref="LogStore.Keep"/>, or leaves that to <see cref="DeleteLeftovers"/>.</summary>
    public void Keep(TopicPartition name) => TryRemove(name, () => logs.Keep(name));

    /// <summary>Deletes the logs whose directories did not respond; false when some still do not.</summary>
    public bool DeleteLeftovers()
    {
        foreach ((TopicPartition name, Action remove) in _undeleted.ToArray()) TryRemove(name, remove);
        return _undeleted.Count == 0;
    }

    private bool TryRemove(TopicPartition name, Action remove)
    {
        using IDisposable? reservation = logs.TryReserve(name);
        if (reservation is null || !logs.IsResponsive(name))
        {
            // The first reason counts: a log that waits to be kept is not deleted instead.
            _undeleted.TryAdd(name, remove);
            return false;
        }

        (_undeleted.Remove(name, out Action? earlier) ? earlier : remove)();
        return true;
    }
}
