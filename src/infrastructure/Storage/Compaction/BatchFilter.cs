using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>Removes records from a batch. Its range of offsets and its sequence numbers stay.</summary>
internal sealed class BatchFilter
{
    // The memory of an unusually large batch is not held for the rest of the round.
    private const int KeptBytesMax = 4 * 1024 * 1024;

    private RecordBatchBuilder? _builder;

    /// <summary>The result is valid until the next call.</summary>
    /// <param name="stays">A flag for each record. The caller has read all records to set them, so the batch is valid.</param>
    internal ReadOnlySpan<byte> Rebuild(in RecordBatchView batch, List<bool> stays, long? horizonMs)
    {
        RecordBatchBuilder? builder = null;
        using var records = new RecordReader(batch);
        foreach (bool isStaying in stays)
        {
            if (!isStaying)
            {
                records.Skip();
            }
            else if (records.MoveNext())
            {
                // A compressed wrapper of the old formats names only its last offset.
                builder ??= Begin(
                    HeaderOf(batch) with
                    {
                        BaseOffset = batch.Magic < 2 ? records.Current.Offset : batch.BaseOffset,
                        DeleteHorizonMs = horizonMs,
                    },
                    batch.SizeInBytes);
                builder.AppendCopy(records.Current.Offset, records.Current);
            }
        }

        return builder!.BuildInPlace().Span;
    }

    internal static byte[] Empty(in RecordBatchView batch)
    {
        byte[] bytes = new RecordBatchBuilder(HeaderOf(batch) with { Codec = CompressionType.None }).Build();
        RecordBatchEdit.SetMaxTimestamp(bytes, batch.TimestampType, batch.MaxTimestamp);
        return bytes;
    }

    private RecordBatchBuilder Begin(RecordBatchOptions header, int expectedBytes)
    {
        if (_builder is not { Capacity: <= KeptBytesMax } || _builder.Capacity < expectedBytes) _builder = new(header, expectedBytes);
        else _builder.Restart(header);
        return _builder;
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
