using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>The replicas of each broker. It is updated with the image, so that creating a topic does not scan all topics.</summary>
internal sealed class ReplicaCounts
{
    private readonly Dictionary<int, int> _byBroker = [];

    public int Of(int broker) => _byBroker.GetValueOrDefault(broker);

    public void Changed(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        foreach (Uuid id in changes.ChangedTopics.Union(changes.DeletedTopics.Keys))
        {
            TopicImage? old = before.Topic(id), now = after.Topic(id);
            for (int index = Math.Max(old?.Partitions.Length ?? 0, now?.Partitions.Length ?? 0) - 1; index >= 0; index--)
            {
                int[] removed = old?.Partition(index)?.Replicas ?? [], added = now?.Partition(index)?.Replicas ?? [];
                if (ReferenceEquals(removed, added)) continue;
                foreach (int broker in removed) _byBroker[broker] = Of(broker) - 1;
                foreach (int broker in added) _byBroker[broker] = Of(broker) + 1;
            }
        }
    }
}
