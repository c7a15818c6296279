using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// Appends a shard's records to its log in one leader epoch, and applies them to the shard. Used inside the shard's mailbox only.
/// </summary>
internal sealed class ShardWriter(CoordinatorOptions options, Partition partition, int leaderEpoch, ICoordinatorShard shard)
{
    // The maximum size of a record without its key and value: its length, timestamp, offset, and the key and value lengths.
    private const int RecordOverheadMax = 32;

    // A buffer up to this size is kept without checking the configured limit.
    private const int SmallBufferBytes = 64 * 1024;

    private RecordBatchBuilder? _builder;

    /// <summary>The epoch in which this broker leads; the log rejects appends for any other epoch.</summary>
    public int LeaderEpoch { get; set; } = leaderEpoch;

    /// <summary>The offset after the last record that is in the log.</summary>
    public long EndOffset { get; private set; } = partition.Log.LogEndOffset;

    /// <summary>The high watermark as last seen; it may be higher by now.</summary>
    public long HighWatermark { get; private set; } = partition.HighWatermark;

    /// <summary>Whether everything that was appended is committed.</summary>
    public bool IsCommitted => EndOffset <= HighWatermark || EndOffset <= RefreshHighWatermark();

    /// <summary>Reads the partition's current high watermark and caches it.</summary>
    public long RefreshHighWatermark() => HighWatermark = partition.HighWatermark;

    /// <summary>Appends the records of a step as one batch, then applies them. No batch may be open.</summary>
    /// <param name="maySplit">Whether the records may be split into several batches if they do not fit in one.</param>
    public ErrorCode Write(ShardStep step, bool maySplit) => Write(step, 0, step.Records.Count, maySplit);

    /// <summary>Appends the marker that ends a transaction, then applies it. No batch may be open.</summary>
    public ErrorCode WriteMarker(in TransactionMarker marker, long wallClockMs)
    {
        byte[] batch = ControlRecords.EndTransactionMarker(
            marker.IsCommit, marker.ProducerId, marker.ProducerEpoch, marker.CoordinatorEpoch, wallClockMs);
        ErrorCode error = Append(batch, wallClockMs, out _, marker.TransactionVersion);
        if (error == ErrorCode.None) shard.ApplyMarker(marker.ProducerId, marker.ProducerEpoch, marker.IsCommit);
        return error;
    }

    /// <summary>The error that any append would get now. Check it before a step's records are applied.</summary>
    public ErrorCode Check() => partition.CheckAppendOfCoordinator(LeaderEpoch);

    /// <summary>Begins a batch for the records of several steps.</summary>
    public OpenBatch Open(ShardStep first, long dueMs) => new(Restart(first), EndOffset, first.WallClockMs, dueMs);

    /// <summary>Applies the records of a step and adds them to a batch. Does nothing if they do not all fit.</summary>
    public bool TryGather(OpenBatch batch, ShardStep step)
    {
        long sizeMax = batch.Records.SizeInBytes;
        for (int i = 0; i < step.Records.Count; i++)
        {
            (IMessage key, IMessage? value, short version) = step.Records[i];
            sizeMax += CoordinatorRecords.SizeOf(key, value, version) + RecordOverheadMax;
        }

        if (sizeMax > Math.Min(partition.Log.Config.MessageBytesMax, partition.Log.Config.SegmentBytes)) return false;

        using WireBuffer scratch = new();
        for (int i = 0; i < step.Records.Count; i++)
        {
            RecordOrigin origin = new(batch.NextOffset, step.WallClockMs);
            Encode(batch.Records, scratch, step.Records[i], step.WallClockMs);
            shard.Apply(step.Records[i], origin);
            FaultPoints.Pass("gathered record of a coordinator");
        }

        return true;
    }

    /// <summary>Appends an open batch.</summary>
    /// <returns>
    /// The error of the append; NOT_COORDINATOR if the log assigned other offsets than those that were applied, because a repair tool has
    /// written to it. No new epoch follows then, and the shard must be loaded again.
    /// </returns>
    public ErrorCode Append(OpenBatch batch)
    {
        ErrorCode error = Append(batch.Records.BuildInPlace(), batch.WallClockMs, out long offset);
        return error == ErrorCode.None && offset != batch.BaseOffset ? ErrorCode.NotCoordinator : error;
    }

    private ErrorCode Write(ShardStep step, int from, int to, bool maySplit)
    {
        RecordBatchBuilder builder = Restart(step);
        using WireBuffer scratch = new();
        for (int i = from; i < to; i++) Encode(builder, scratch, step.Records[i], step.WallClockMs);

        ErrorCode error = Append(builder.BuildInPlace(), step.WallClockMs, out long offset);
        if (maySplit && to - from > 1 && CoordinatorErrors.IsTooLarge(error))
        {
            int middle = from + ((to - from) / 2);
            error = Write(step, from, middle, maySplit);
            return error == ErrorCode.None ? Write(step, middle, to, maySplit) : error;
        }

        if (error != ErrorCode.None) return error;

        for (int i = from; i < to; i++)
        {
            FaultPoints.Pass("record of a coordinator");
            shard.Apply(step.Records[i], new RecordOrigin(offset++, step.WallClockMs, step.ProducerId, step.ProducerEpoch));
        }

        return ErrorCode.None;
    }

    private void Encode(RecordBatchBuilder builder, WireBuffer scratch, in CoordinatorRecord record, long wallClockMs)
    {
        CoordinatorRecords.WriteKey(scratch, options.Log, record.Key);
        int keyBytes = scratch.Length;
        if (record.Value is { } value) CoordinatorRecords.WriteValue(scratch, value, record.ValueVersion);
        if (!scratch.TryGetWhole(out ReadOnlyMemory<byte> bytes)) bytes = scratch.ToArray();
        builder.Append(wallClockMs, bytes[..keyBytes], record.Value is null ? default(ReadOnlyMemory<byte>?) : bytes[keyBytes..]);
        scratch.Reset();
    }

    private RecordBatchBuilder Restart(ShardStep step)
    {
        RecordBatchOptions header = new()
        {
            Codec = options.Codec,
            ProducerId = step.ProducerId,
            ProducerEpoch = step.ProducerEpoch,
            IsTransactional = step.ProducerId >= 0,
        };
        if (_builder is null)
        {
            _builder = new RecordBatchBuilder(header);
        }
        else
        {
            _builder.Restart(header);
        }

        return _builder;
    }

    private ErrorCode Append(ReadOnlyMemory<byte> batch, long wallClockMs, out long baseOffset, short markerVersion = 0)
    {
        AppendOutcome outcome = partition.AppendOfCoordinator(batch, LeaderEpoch, wallClockMs, out long highWatermark, markerVersion);
        baseOffset = outcome.BaseOffset;
        if (outcome.Error == ErrorCode.None)
        {
            EndOffset = outcome.LastOffset + 1;
            HighWatermark = highWatermark;
        }

        if (_builder?.Capacity > SmallBufferBytes && _builder.Capacity > options.KeptBufferBytesMax()) _builder = null;
        return outcome.Error;
    }
}
