using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Sets aside, at a start, the logs that the metadata does not assign to this broker, and decides which of them may expire. That the
/// metadata does not know a log is no reason: the metadata may have been lost or rolled back, and the log may be the only copy.
/// </summary>
public sealed class StrayReplicas(int brokerId, LogStore logs)
{
    private readonly Lock _lock = new();

    // The topics whose deletion this node has read in the metadata log; null once the start is over.
    private HashSet<Uuid>? _deleted = [];

    /// <summary>Notes the deletions of topics. It must see every image from the start of the node on.</summary>
    public void Observe(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        if (changes.IsSnapshot) return;
        lock (_lock) _deleted?.UnionWith(changes.DeletedTopics.Keys);
    }

    /// <summary>Sets the stray logs aside. Call it once, with an image that has this broker's registration.</summary>
    public void SetAside(MetadataImage image)
    {
        HashSet<Uuid> deleted;
        lock (_lock) (deleted, _deleted) = (_deleted!, null);
        logs.SetAside(
            (name, id) => (id == Uuid.Zero ? image.Topic(name.Topic) : image.Topic(id))?.Partition(name.Partition)?.Replicas
                .Contains(brokerId) != true,
            log => deleted.Contains(log.TopicId) || HasMoved(image, log));
    }

    // A reassignment that removes a replica raises the leader epoch. Metadata without a higher one is older than the log.
    private static bool HasMoved(MetadataImage image, PartitionLog log) =>
        image.Topic(log.TopicId)?.Partition(log.TopicPartition.Partition) is { Leader: not PartitionImage.NoLeader } partition
        && partition.Isr.Length == partition.Replicas.Length && partition.LeaderEpoch > log.LatestEpoch;
}
