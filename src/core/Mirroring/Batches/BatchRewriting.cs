using System.Buffers.Binary;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>The ways in which the batches of a copy can differ from the source's.</summary>
public static class BatchRewriting
{
    /// <summary>Marks the producer id, so that no producer of the destination has it. The checksum must have been verified.</summary>
    public static void MarkProducer(Span<byte> batch)
    {
        long producerId = BinaryPrimitives.ReadInt64BigEndian(batch[RecordBatchLayout.ProducerId..]);
        if (producerId < 0 || (producerId & MirrorNote.ProducerIdBit) != 0) return;
        BinaryPrimitives.WriteInt64BigEndian(batch[RecordBatchLayout.ProducerId..], producerId | MirrorNote.ProducerIdBit);
        RecordBatchEdit.WriteCrc(batch);
    }

    /// <summary>Some producers leave it out of the header. Kafka then fills it in, and other products do not.</summary>
    public static long LargestTimestamp(RecordBatchView batch)
    {
        long largest = batch.MaxTimestamp;
        if (largest >= 0) return largest;
        try
        {
            using RecordReader records = new(batch);
            while (records.MoveNext()) largest = Math.Max(largest, records.Current.TimestampMs);
            return largest;
        }
        catch (RecordFormatException)
        {
            // The batch is copied as it is.
            return batch.MaxTimestamp;
        }
    }

    /// <summary>Retention and the search by time read only the header. Returns whether that was changed.</summary>
    public static bool FillInTimestamp(Span<byte> bytes)
    {
        RecordBatchView.TryRead(bytes, out RecordBatchView batch);
        long largest = LargestTimestamp(batch);
        if (largest == batch.MaxTimestamp) return false;
        RecordBatchEdit.SetMaxTimestamp(bytes, batch.TimestampType, largest);
        return true;
    }

    /// <summary>A batch without records that makes a log end at <paramref name="end"/>.</summary>
    public static byte[] Empty(long end)
    {
        byte[] batch = new RecordBatchBuilder(new RecordBatchOptions { BaseOffset = end - 1, LastOffset = end - 1 }).Build();

        // Without any timestamp it would stand for lost records. With a recent one it would delay retention.
        RecordBatchEdit.SetMaxTimestamp(batch, TimestampType.CreateTime, 0);
        return batch;
    }

    /// <summary>Markers that abort transactions, at the offsets from <paramref name="first"/> on.</summary>
    public static byte[] Aborts(long first, IEnumerable<OpenTransaction> transactions) => [.. transactions.SelectMany((open, index) =>
    {
        byte[] marker = ControlRecords.EndTransactionMarker(
            commit: false, open.ProducerId, open.ProducerEpoch, Math.Max(0, open.CoordinatorEpoch), timestampMs: 0);
        RecordBatchEdit.SetBaseOffset(marker, first + index);
        return marker;
    })];

    /// <summary>The batch without its records below an offset.</summary>
    /// <exception cref="RecordFormatException">Its records are malformed.</exception>
    public static byte[] From(long offset, RecordBatchView batch)
    {
        RecordBatchBuilder rest = new(new RecordBatchOptions
        {
            BaseOffset = offset,
            LastOffset = batch.LastOffset,
            Codec = batch.Codec,
            TimestampType = batch.TimestampType,
            LogAppendTimeMs = batch.MaxTimestamp,
            ProducerId = batch.ProducerId,
            ProducerEpoch = batch.ProducerEpoch,
            BaseSequence = batch.BaseSequence < 0 ? -1 : ProducerSequence.Add(batch.BaseSequence, (int)(offset - batch.BaseOffset)),
            IsTransactional = batch.IsTransactional,
            DeleteHorizonMs = batch.DeleteHorizonMs,
        });
        using RecordReader records = new(batch);
        for (long next = offset; records.MoveNext();)
        {
            RecordView record = records.Current;
            if (record.Offset < offset) continue;
            if (record.Offset < next || record.Offset > batch.LastOffset) throw new RecordFormatException("Its offsets are out of order.");
            rest.AppendCopy(record.Offset, record);
            next = record.Offset + 1;
        }

        return rest.RecordCount > 0 ? rest.Build() : Empty(batch.NextOffset);
    }

    /// <summary>Whether a batch is a control batch but no transaction marker. Compaction can leave one without records.</summary>
    /// <exception cref="RecordFormatException">Its record is malformed.</exception>
    public static bool IsUnknownControl(RecordBatchView batch)
    {
        if (!batch.IsControl) return false;
        using RecordReader records = new(batch);
        return !records.MoveNext() || ControlRecords.ReadType(records.Current) is not (ControlRecordType.Abort or ControlRecordType.Commit);
    }
}
