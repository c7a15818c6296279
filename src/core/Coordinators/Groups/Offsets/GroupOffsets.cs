using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>The offsets of one group by topic and partition.</summary>
/// <param name="table">Counts their memory.</param>
internal sealed class GroupOffsets(OffsetTable table)
{
    private readonly Dictionary<string, Dictionary<int, OffsetSlot>> _topics = new(1, StringComparer.Ordinal);

    public bool IsEmpty => _topics.Count == 0;

    public int Count => _topics.Values.Sum(partitions => partitions.Count);

    public long EstimatedBytes { get; private set; }

    public IReadOnlyDictionary<string, Dictionary<int, OffsetSlot>> Topics => _topics;

    public CommittedOffset? Find(TopicPartition partition) =>
        _topics.GetValueOrDefault(partition.Topic)?.GetValueOrDefault(partition.Partition)?.Value;

    /// <summary>Whether it has an offset in the topic with this name and id.</summary>
    public bool HasAny(string topic, Uuid topicId) =>
        _topics.GetValueOrDefault(topic)?.Values.Any(slot => slot.Value.IsOf(topicId)) == true;

    public void Put(TopicPartition partition, in CommittedOffset offset)
    {
        if (!_topics.TryGetValue(partition.Topic, out Dictionary<int, OffsetSlot>? partitions))
        {
            _topics.Add(partition.Topic, partitions = new Dictionary<int, OffsetSlot>(1));
            AddBytes(GroupBytes.OffsetsOfTopic);
        }

        if (partitions.TryGetValue(partition.Partition, out OffsetSlot? slot))
        {
            AddBytes(GroupBytes.Of(offset) - GroupBytes.Of(slot.Value));
            slot.Replace(offset);
        }
        else
        {
            partitions.Add(partition.Partition, new OffsetSlot(offset));
            AddBytes(GroupBytes.Of(offset));
        }
    }

    public bool Remove(TopicPartition partition)
    {
        if (!_topics.TryGetValue(partition.Topic, out Dictionary<int, OffsetSlot>? partitions)
            || !partitions.Remove(partition.Partition, out OffsetSlot? removed))
        {
            return false;
        }

        AddBytes(-GroupBytes.Of(removed.Value) - (partitions.Count == 0 ? GroupBytes.OffsetsOfTopic : 0));
        if (partitions.Count == 0) _topics.Remove(partition.Topic);
        return true;
    }

    private void AddBytes(long bytes)
    {
        EstimatedBytes += bytes;
        table.EstimatedBytes += bytes;
    }
}
