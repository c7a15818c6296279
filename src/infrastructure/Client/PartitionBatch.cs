using System.Diagnostics;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Client;

/// <summary>The records waiting to be sent to one partition, and the partition's next sequence number.</summary>
internal sealed class PartitionBatch(int partition, SenderSettings settings, (long Id, short Epoch) producer)
{
    private RecordBatchBuilder? _builder;
    private Memory<byte> _built;

    public int Partition { get; } = partition;

    /// <summary>The sequence number of the first record; it wraps to 0 after 2^31-1.</summary>
    public int Sequence { get; set; }

    public (long Id, short Epoch) Producer { get; set; } = producer;

    public int Count { get; private set; }

    /// <summary>The size before compression.</summary>
    public long Bytes { get; private set; }

    /// <summary>When the first record was added, as a timestamp of <see cref="Stopwatch"/>.</summary>
    public long StartedAt { get; private set; }

    /// <summary>The encoded batch. Retries send the same bytes.</summary>
    public ReadOnlyMemory<byte> Built => _built.IsEmpty ? _built = _builder!.BuildInPlace() : _built;

    public void Add(long timestampMs, ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value, ReadOnlySpan<RecordHeader> headers)
    {
        if (Count == 0) Begin();
        _builder!.Append(timestampMs, key, value, headers);
        Bytes = _builder.SizeInBytes;
        Count++;
    }

    /// <summary>Advances the sequence number past this batch.</summary>
    public void Advance() => Sequence = (int)((Sequence + (long)Count) & int.MaxValue);

    public void Clear()
    {
        Count = 0;
        Bytes = 0;
        _built = default;
    }

    /// <summary>Rebuilds the batch with the current <see cref="Producer"/> and <see cref="Sequence"/>.</summary>
    public void Rebuild()
    {
        byte[] old = Built.ToArray();
        Clear();
        CopyFrom(old, 0, int.MaxValue);
    }

    /// <summary>Two batches with half of the records each.</summary>
    public PartitionBatch[] Split()
    {
        PartitionBatch first = new(Partition, settings, Producer);
        PartitionBatch second = new(Partition, settings, Producer);
        first.CopyFrom(Built.Span, 0, Count / 2);
        second.CopyFrom(Built.Span, Count / 2, int.MaxValue);
        return [first, second];
    }

    /// <summary>Reports the sizes of each record's key and value, -1 for null.</summary>
    public void VisitSizes(Action<int, int> visit)
    {
        _ = RecordBatchView.TryRead(Built.Span, out RecordBatchView batch);
        using RecordReader records = new(batch);
        while (records.MoveNext())
        {
            RecordView record = records.Current;
            visit(record.HasKey ? record.Key.Length : -1, record.HasValue ? record.Value.Length : -1);
        }
    }

    private void Begin()
    {
        StartedAt = Stopwatch.GetTimestamp();
        RecordBatchOptions options = new()
        {
            Codec = settings.Codec,
            CompressionLevel = settings.CompressionLevel,
            ProducerId = Producer.Id,
            ProducerEpoch = Producer.Epoch,
            BaseSequence = Producer.Id < 0 ? -1 : Sequence,
            IsTransactional = settings.TransactionalId is not null,
        };
        if (_builder is null) _builder = new RecordBatchBuilder(options);
        else _builder.Restart(options);
    }

    private void CopyFrom(ReadOnlySpan<byte> bytes, int from, int count)
    {
        _ = RecordBatchView.TryRead(bytes, out RecordBatchView batch);
        using RecordReader records = new(batch);
        for (int i = 0; records.MoveNext(); i++)
        {
            if (i < from || i - from >= count) continue;
            if (Count == 0) Begin();
            _builder!.AppendCopy(Count, records.Current);
            Bytes = _builder.SizeInBytes;
            Count++;
        }
    }
}
