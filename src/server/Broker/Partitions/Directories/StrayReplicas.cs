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

    // The partitions from which this node has read its removal, each with the leader epoch after it.
    private readonly Dictionary<TopicIdPartition, int> _removed = [];

    // The topics whose deletion this node has read in the metadata log; null once the start is over.
    private HashSet<Uuid>? _deleted = [];

    /// <summary>Notes deletions and reassignments. It must see every image from the start of the node on.</summary>
    public void Observe(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        if (changes.IsSnapshot) return;
        lock (_lock)
        {
            if (_deleted is null) return;
            _deleted.UnionWith(changes.DeletedTopics.Keys);
            foreach ((TopicIdPartition partition, int broker, int leaderEpoch) in changes.RemovedReplicas)
            {
                if (broker == brokerId) _removed[partition] = leaderEpoch;
            }
        }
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

    // A full ISR alone proves nothing: after a rollback of the metadata it may be one of empty logs. A reassignment that removes a
    // replica raises the leader epoch, so one without a higher epoch is older than the log.
    private bool HasMoved(MetadataImage image, PartitionLog log) =>
        _removed.GetValueOrDefault(new(log.TopicId, log.TopicPartition.Partition), -1) > log.LatestEpoch
        && image.Topic(log.TopicId)?.Partition(log.TopicPartition.Partition) is { Leader: not PartitionImage.NoLeader } partition
        && partition.Isr.Length == partition.Replicas.Length;
}
