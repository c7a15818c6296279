using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Groups.Offsets;

/// <summary>A committed offset that a replay has found.</summary>
/// <param name="Partition">The partition of the topic that was asked for.</param>
/// <param name="Metadata">The client's text.</param>
/// <param name="CommitTimestampMs">Wall-clock time of the commit.</param>
/// <param name="TopicId">Zero when the record has none.</param>
public sealed record ReplayedOffset(string GroupId, int Partition, long Offset, string Metadata, long CommitTimestampMs, Uuid TopicId);

/// <summary>Finds the committed offsets in one partition of __consumer_offsets that no coordinator has loaded.</summary>
public sealed class OffsetReplay
{
    private readonly OffsetTable _offsets = new();

    /// <summary>Applies the next batch of the log.</summary>
    /// <exception cref="RecordFormatException">The batch is malformed.</exception>
    /// <exception cref="WireFormatException">A key or a value is malformed.</exception>
    public void Apply(RecordBatchView batch)
    {
        using RecordReader records = new(batch);
        while (records.MoveNext())
        {
            RecordView record = records.Current;
            if (!batch.IsControl)
            {
                if (record.HasKey) Apply(record, batch.IsTransactional ? batch.ProducerId : -1);
            }
            else if (ControlRecords.ReadType(record) is (ControlRecordType.Commit or ControlRecordType.Abort) and var type)
            {
                _offsets.End(batch.ProducerId, type == ControlRecordType.Commit);
            }
        }
    }

    /// <summary>The offsets of a topic's name so far. Those of open transactions do not count.</summary>
    public IEnumerable<ReplayedOffset> OfTopic(string topic) =>
        from ofGroup in _offsets.OfTopic(topic)
        from each in ofGroup.Partitions
        select Replayed(ofGroup.GroupId, each.Key, each.Value.Value);

    private static ReplayedOffset Replayed(string groupId, int partition, in CommittedOffset found) =>
        new(groupId, partition, found.Offset, found.Metadata, found.CommitTimestampMs, found.TopicId);

    private void Apply(RecordView record, long producerId)
    {
        byte[] key = record.Key.ToArray();
        (string? groupId, TopicPartition partition) = CoordinatorRecords.ReadKey(CoordinatorLog.Group, key) switch
        {
            OffsetCommitKey modern => (modern.Group, new TopicPartition(modern.Topic, modern.Partition)),
            LegacyOffsetCommitKey legacy => (legacy.Group, new TopicPartition(legacy.Topic, legacy.Partition)),
            _ => ((string?)null, default(TopicPartition)),
        };
        if (groupId is null) return;
        IMessage? value = !record.HasValue ? null
            : CoordinatorRecords.ReadValue(CoordinatorLog.Group, CoordinatorRecords.ReadType(key), record.Value.ToArray());
        if ((value as OffsetCommitValue ?? OffsetRecords.Modern(value as LegacyOffsetCommitValue)) is { } commit)
        {
            _offsets.Put(groupId, partition, CommittedOffset.Of(commit, record.Offset), producerId);
        }
        else
        {
            _offsets.Remove(groupId, partition);
        }
    }
}
