using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Simulation.Replication.Checks;

/// <summary>What a batch is; two that are alike in this are the same.</summary>
internal sealed record BatchFacts(long Offset, long NextOffset, int Epoch, uint Crc, long ProducerId, short ProducerEpoch, int Sequence)
{
    public bool IsTransactional { get; private init; }

    /// <summary>Whether it is a marker that commits or aborts; null for records.</summary>
    public bool? Marker { get; private set; }

    /// <summary>The number that a client wrote as a record or committed as an offset; 0 without one.</summary>
    public long Value { get; private set; }

    /// <summary>Whose offset it is.</summary>
    public (string Group, int Partition)? Key { get; private set; }

    public int LastSequence => Sequence + (int)(NextOffset - Offset) - 1;

    /// <summary>The whole batches among some bytes of a partition. One that is rightly lost counts as what was committed.</summary>
    public static List<BatchFacts> In(ReadOnlySpan<byte> bytes, TopicPartition name, CommittedBatches? committed = null)
    {
        List<BatchFacts> found = [];
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            if (!batch.IsCrcValid()) throw new InvariantViolation("Read", $"{name}: damage at {batch.BaseOffset}");
            long first = committed?.GapStarts.GetValueOrDefault((batch.BaseOffset, batch.Crc), batch.BaseOffset) ?? batch.BaseOffset;
            if (!LostBatch.Is(batch)) found.Add(Of(batch, name) with { Offset = first });
            for (long offset = batch.BaseOffset; LostBatch.Is(batch) && offset < batch.NextOffset; offset = found[^1].NextOffset)
            {
                found.Add(committed?.At(offset) is { } lost && committed.WithoutCopy.Contains(lost.Offset)
                    ? lost : throw new InvariantViolation("Lost", $"{name} has given up {offset} despite a good copy"));
            }
        }

        return found;
    }

    /// <summary>The batches of a log from the one that holds an offset on, without those that wait for a repair.</summary>
    public static IEnumerable<BatchFacts> In(PartitionLog log, long offset, long end, CommittedBatches committed)
    {
        while (offset < end)
        {
            LogSlice slice = log.Read(offset, 8_000, log.LogEndOffset, atLeastOneBatch: true);

            // A checkpointed high watermark may lie inside a segment that is missing.
            if (slice.Status == ReadStatus.Corrupt && log.Damage.Skip(offset) is var damageEnd && damageEnd > offset)
            {
                offset = damageEnd;
                continue;
            }

            List<BatchFacts> batches = In(slice.Memory.Span, log.TopicPartition, committed);
            slice.Lease.Dispose();
            if (batches.Count == 0) throw new InvariantViolation("Read", $"{log.TopicPartition}: {slice.Status} at {offset} of {end}");
            foreach (BatchFacts batch in batches)
            {
                if (offset >= end) break;
                if (batch.Offset > offset) throw new InvariantViolation("Read", $"{log.TopicPartition} has a gap at {offset}");
                offset = batch.NextOffset;
                yield return batch;
            }
        }
    }

    private static BatchFacts Of(in RecordBatchView batch, TopicPartition name)
    {
        BatchFacts facts = new(
            batch.BaseOffset, batch.NextOffset, batch.PartitionLeaderEpoch, batch.Crc,
            batch.ProducerId, batch.ProducerEpoch, batch.BaseSequence)
        {
            IsTransactional = batch.IsTransactional,
        };
        using RecordReader records = new(batch);
        records.MoveNext();
        if (batch.IsControl) facts.Marker = ControlRecords.ReadType(records.Current) == ControlRecordType.Commit;
        else if (name.Topic == ClusterHistory.Topic) facts.Value = BitConverter.ToInt64(records.Current.Value);
        else if (name == ClusterHistory.OffsetsPartition) facts.ReadOffset(records.Current.Key.ToArray(), records.Current.Value);
        return facts;
    }

    private void ReadOffset(byte[] key, ReadOnlySpan<byte> value)
    {
        if (CoordinatorRecords.ReadKey(CoordinatorLog.Group, key) is not OffsetCommitKey commit) return;
        Key = (commit.Group, commit.Partition);
        Value = ((OffsetCommitValue)CoordinatorRecords.ReadValue(
            CoordinatorLog.Group, CoordinatorRecords.ReadType(key), value.ToArray())!).Offset;
    }
}
