using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>
/// Commits offset 0 in the partitions that are added to a topic, for the groups that read it. Producers find them before consumers do, and
/// without an offset, auto.offset.reset=latest would skip what was written in between.
/// </summary>
internal sealed class AddedPartitions(GroupTable table, OffsetTable offsets, GroupAdmission admission)
{
    // After this time, a write is checked, and repeated if it was refused, lacked memory, or had to wait for a transaction.
    private const int RetryMs = 1_000;

    private readonly Dictionary<(string GroupId, string Topic), Growth> _unwritten = [];

    /// <summary>Called once the table has the new image. Each group gets a step of its own, which is due at once.</summary>
    public void MetadataChanged(ShardStep step, MetadataImage before, MetadataChanges changes)
    {
        foreach (Uuid id in changes.ChangedTopics)
        {
            if (before.Topic(id)?.Partitions.Length is not { } first || table.Image.Topic(id) is not { } topic) continue;
            if (topic.Partitions.Length <= first) continue;
            bool isCopied = table.Image.MirrorNoteOf(id) is not null;
            foreach (Group group in table.Groups)
            {
                bool hasOffsets = offsets.Of(group.GroupId)?.HasAny(topic.Name, id) == true;

                // A group without a protocol chooses its own partitions. But the groups of a copied topic have none until a member joins.
                if (group.ProtocolType.Length == 0 ? isCopied && hasOffsets : group.Follows(topic.Name, hasOffsets))
                {
                    Schedule(step, group.GroupId, topic, first);
                }
            }
        }
    }

    /// <summary>Whether the group starts at offset 0 in this partition, although the log may not say so yet.</summary>
    public bool StartsAtZero(string groupId, TopicPartition partition, Uuid topicId) =>
        _unwritten.TryGetValue((groupId, partition.Topic), out Growth? growth) && growth.TopicId == topicId
        && partition.Partition >= growth.First && table.Image.Topic(topicId)?.Partition(partition.Partition) is not null;

    /// <summary>Called when an offset is deleted, which must not be mistaken for a write that was refused.</summary>
    public void OffsetDeleted(string groupId, TopicPartition partition)
    {
        if (partition.Partition >= _unwritten.GetValueOrDefault((groupId, partition.Topic))?.First) Forget(groupId, partition.Topic);
    }

    private void Schedule(ShardStep step, string groupId, TopicImage topic, int first)
    {
        if (Forget(groupId, topic.Name) is { } earlier && earlier.TopicId == topic.Id) first = Math.Min(first, earlier.First);
        string name = topic.Name;
        Growth growth = new(topic.Id, first, table.Deadlines.Make(later => Write(later, groupId, name)));
        _unwritten.Add((groupId, name), growth);
        growth.Due.Set(step.NowMs);
    }

    private void Write(ShardStep step, string groupId, string topic)
    {
        Growth growth = _unwritten[(groupId, topic)];
        int end = table.Image.Topic(growth.TopicId)?.Partitions.Length ?? 0;
        TopicPartition[] missing =
        [
            .. Enumerable.Range(0, end).Skip(growth.First).Select(index => new TopicPartition(topic, index))
                .Where(partition => offsets.Find(groupId, partition)?.IsOf(growth.TopicId) != true),
        ];
        if (missing.Length == 0 || !table.TryFind(groupId, out Group? group))
        {
            Forget(groupId, topic);
            return;
        }

        growth.Due.Set(step.NowMs + RetryMs);
        if (!admission.HasRoomForOffsets(group)) return;

        // The later record would win over the offset of an open transaction.
        foreach (TopicPartition partition in missing.Where(partition => !offsets.IsPending(groupId, partition)))
        {
            OffsetCommitValue start = new() { Offset = 0, Metadata = "", CommitTimestamp = step.WallClockMs, TopicId = growth.TopicId };
            step.Write(OffsetRecords.Commit(groupId, partition, start));
        }
    }

    private Growth? Forget(string groupId, string topic)
    {
        if (_unwritten.Remove((groupId, topic), out Growth? growth)) growth.Due.Cancel();
        return growth;
    }

    /// <param name="First">The first of the added partitions.</param>
    private sealed record Growth(Uuid TopicId, int First, Deadline Due);
}
