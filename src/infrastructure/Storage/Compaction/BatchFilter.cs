using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>Removes records from a batch. Its range of offsets and its sequence numbers stay.</summary>
internal static class BatchFilter
{
    internal static byte[] Rebuild(in RecordBatchView batch, List<bool> stays, long? horizonMs)
    {
        RecordBatchBuilder? builder = null;
        int at = 0;
        using var records = new RecordReader(batch);
        while (records.MoveNext())
        {
            if (stays[at++])
            {
                // A compressed wrapper of the old formats names only its last offset.
                builder ??= new RecordBatchBuilder(
                    HeaderOf(batch) with
                    {
                        BaseOffset = batch.Magic < 2 ? records.Current.Offset : batch.BaseOffset,
                        DeleteHorizonMs = horizonMs,
                    },
                    batch.SizeInBytes);
                builder.AppendCopy(records.Current.Offset, records.Current);
            }
        }

        return builder!.Build();
    }

    internal static byte[] Empty(in RecordBatchView batch)
    {
        byte[] bytes = new RecordBatchBuilder(HeaderOf(batch) with { Codec = CompressionType.None }).Build();
        RecordBatchEdit.SetMaxTimestamp(bytes, batch.TimestampType, batch.MaxTimestamp);
        return bytes;
    }

    private static RecordBatchOptions HeaderOf(in RecordBatchView batch) => new()
    {
        BaseOffset = batch.BaseOffset,
        LastOffset = batch.LastOffset,
        PartitionLeaderEpoch = batch.PartitionLeaderEpoch,
        Codec = batch.Codec,
        TimestampType = batch.TimestampType,
        LogAppendTimeMs = batch.MaxTimestamp,
        ProducerId = batch.ProducerId,
        ProducerEpoch = batch.ProducerEpoch,
        BaseSequence = batch.BaseSequence,
        IsTransactional = batch.IsTransactional,
        IsControl = batch.IsControl,
    };
}
