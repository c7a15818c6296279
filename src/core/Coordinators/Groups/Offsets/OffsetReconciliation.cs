using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>Compares committed offsets with the logs after a power failure.</summary>
internal static class OffsetReconciliation
{
    /// <param name="ends">Partitions that are not listed keep their offsets.</param>
    public static List<OffsetBeyondEnd> Find(GroupTable table, OffsetTable offsets, IReadOnlyDictionary<TopicPartition, RecoveredEnd> ends)
    {
        List<OffsetBeyondEnd> found = [];
        foreach (Group group in table.Groups)
        {
            if (offsets.Of(group.GroupId) is not { } ofGroup) continue;
            foreach ((string topic, Dictionary<int, OffsetSlot> partitions) in ofGroup.Topics)
            {
                foreach ((int index, OffsetSlot slot) in partitions)
                {
                    (TopicPartition partition, CommittedOffset offset) = (new(topic, index), slot.Value);
                    if (!ends.TryGetValue(partition, out RecoveredEnd end) || !offset.IsOf(end.TopicId) || offset.Offset <= end.Offset)
                    {
                        continue;
                    }

                    found.Add(new(
                        group.GroupId, partition, offset.Offset, end.Offset,
                        OffsetRecords.Commit(group.GroupId, partition, Lowered(offset, end.Offset))));
                }
            }
        }

        return found;
    }

    // The leader epoch was that of a record that is gone.
    private static OffsetCommitValue Lowered(in CommittedOffset offset, long endOffset) => new()
    {
        Offset = endOffset,
        LeaderEpoch = -1,
        Metadata = offset.Metadata,
        CommitTimestamp = offset.CommitTimestampMs,
        ExpireTimestamp = offset.ExpireTimestampMs,
        TopicId = offset.ExpireTimestampMs >= 0 ? Uuid.Zero : offset.TopicId,
    };
}
