using System.Runtime.InteropServices;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>The offsets of one group by topic and partition.</summary>
/// <param name="table">Counts their memory.</param>
internal sealed class GroupOffsets(OffsetTable table)
{
    private readonly Dictionary<string, Dictionary<int, CommittedOffset>> _topics = new(1, StringComparer.Ordinal);

    public bool IsEmpty => _topics.Count == 0;

    public int Count => _topics.Values.Sum(partitions => partitions.Count);

    public long EstimatedBytes { get; private set; }

    public IReadOnlyDictionary<string, Dictionary<int, CommittedOffset>> Topics => _topics;

    public CommittedOffset? Find(TopicPartition partition) =>
        _topics.GetValueOrDefault(partition.Topic)?.GetValueOrDefault(partition.Partition);

    public void Put(TopicPartition partition, CommittedOffset offset)
    {
        if (!_topics.TryGetValue(partition.Topic, out Dictionary<int, CommittedOffset>? partitions))
        {
            _topics.Add(partition.Topic, partitions = new Dictionary<int, CommittedOffset>(1));
            AddBytes(GroupBytes.OffsetsOfTopic);
        }

        ref CommittedOffset? stored = ref CollectionsMarshal.GetValueRefOrAddDefault(partitions, partition.Partition, out _);
        AddBytes(GroupBytes.Of(offset) - GroupBytes.Of(stored));
        stored = stored?.Offset == offset.Offset ? offset with { MovedMs = stored.MovedMs } : offset;
    }

    public bool Remove(TopicPartition partition)
    {
        if (!_topics.TryGetValue(partition.Topic, out Dictionary<int, CommittedOffset>? partitions)
            || !partitions.Remove(partition.Partition, out CommittedOffset? removed))
        {
            return false;
        }

        AddBytes(-GroupBytes.Of(removed) - (partitions.Count == 0 ? GroupBytes.OffsetsOfTopic : 0));
        if (partitions.Count == 0) _topics.Remove(partition.Topic);
        return true;
    }

    private void AddBytes(long bytes)
    {
        EstimatedBytes += bytes;
        table.EstimatedBytes += bytes;
    }
}
