using System.Text;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Copies;

/// <summary>A record. A value of null is a tombstone.</summary>
internal sealed record ModelRecord(long Offset, string Key, string? Value);

/// <summary>A batch with what it holds. <paramref name="IsCommit"/> is null unless it is a marker.</summary>
internal sealed record ModelBatch(byte[] Bytes, long BaseOffset, long NextOffset, long Producer, bool? IsCommit, ModelRecord[] Records);

/// <summary>The log of one partition, with real batches.</summary>
internal sealed class ModelLog
{
    public List<ModelBatch> Batches { get; } = [];

    /// <summary>The first offset of each producer's open transaction. As in Kafka, deleting its records does not end it.</summary>
    public Dictionary<long, long> Open { get; } = [];

    public long Start { get; private set; }

    public long End { get; private set; }

    /// <summary>The batches below this offset are only in remote storage.</summary>
    public long LocalStart { get; set; }

    public long OfflineUntilMs { get; set; }

    public long StableEnd => Math.Max(Start, Open.Values.DefaultIfEmpty(End).Min());

    public long LocalBytes => Batches.Where(batch => batch.BaseOffset >= LocalStart).Sum(static batch => batch.Bytes.Length);

    public OpenTransaction[] OpenIn(TopicPartition key) => Open.ToArray(open => new OpenTransaction(key, open.Value, open.Key, 0, 0));

    public void Write(long nowMs, IEnumerable<(string Key, string? Value)> records, long producer = -1)
    {
        RecordBatchBuilder builder = new(producer < 0 ? new() { BaseOffset = End }
            : new() { BaseOffset = End, ProducerId = producer, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true });
        foreach ((string key, string? value) in records)
        {
            builder.Append(nowMs, Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value));
        }

        Append(builder.Build());
    }

    public void EndTransaction(long producer, bool isCommit, long nowMs)
    {
        byte[] marker = ControlRecords.EndTransactionMarker(isCommit, producer, 0, 0, nowMs);
        RecordBatchEdit.SetBaseOffset(marker, End);
        Append(marker);
    }

    public void Append(ReadOnlySpan<byte> batches)
    {
        for (; RecordBatchView.TryRead(batches, out RecordBatchView view) == RecordBatchStatus.Ok; batches = batches[view.SizeInBytes..])
        {
            if (view.BaseOffset < End || !view.IsCrcValid()) throw new InvariantViolation("whole batches", $"{view.BaseOffset} at {End}");
            ModelBatch batch = Parse(view);
            Batches.Add(batch);
            End = batch.NextOffset;
            if (view.IsControl) Open.Remove(batch.Producer);
            else if (view.IsTransactional) Open.TryAdd(batch.Producer, batch.BaseOffset);
        }
    }

    /// <summary>Leaves offsets without records, as years of compaction do.</summary>
    public void Skip(long count) => End += count;

    public void DeleteBefore(long offset)
    {
        Start = Math.Clamp(offset, Start, End);
        Batches.RemoveAll(batch => batch.NextOffset <= Start);
    }

    public Fetched Fetch(long offset, int batchesMax)
    {
        byte[] bytes = [.. Batches.SkipWhile(batch => batch.NextOffset <= offset).Take(batchesMax).SelectMany(static batch => batch.Bytes)];
        return new(bytes, new(Start, End), IsGapToEnd: bytes.Length == 0 && offset < End);
    }

    /// <summary>What a consumer with read_committed gets.</summary>
    public List<ModelRecord> Committed(long from = 0)
    {
        List<ModelRecord> records = [];
        Dictionary<long, bool> outcomes = [];
        (long first, long end) = (Math.Max(from, Start), StableEnd);
        foreach (ModelBatch batch in Batches.AsEnumerable().Reverse().TakeWhile(batch => batch.NextOffset > first))
        {
            if (batch.IsCommit is { } isCommit) outcomes[batch.Producer] = isCommit;
            if (batch.Producer >= 0 && !outcomes.GetValueOrDefault(batch.Producer)) continue;
            records.InsertRange(0, batch.Records.Where(record => record.Offset >= first && record.Offset < end));
        }

        return records;
    }

    /// <summary>Removes replaced records, and the tombstones below an offset. The last batch is in the active segment.</summary>
    public void Compact(long tombstonesBefore)
    {
        HashSet<long> kept =
        [
            .. from same in Batches.SkipLast(1).SelectMany(static batch => batch.Records).GroupBy(static record => record.Key)
               where same.Last().Value is not null || same.Last().Offset >= tombstonesBefore
               select same.Last().Offset,
        ];
        for (int index = Batches.Count - 2; index >= 0; index--)
        {
            RecordBatchView.TryRead(Batches[index].Bytes, out RecordBatchView view);
            RecordBatchBuilder builder = new(new() { BaseOffset = view.BaseOffset, LastOffset = view.LastOffset });
            using RecordReader reader = new(view);
            while (reader.MoveNext())
            {
                if (kept.Contains(reader.Current.Offset)) builder.AppendCopy(reader.Current.Offset, reader.Current);
            }

            if (builder.RecordCount == 0) Batches.RemoveAt(index);
            else if (RecordBatchView.TryRead(builder.Build(), out var rest) == RecordBatchStatus.Ok) Batches[index] = Parse(rest);
        }
    }

    private static ModelBatch Parse(RecordBatchView view)
    {
        List<ModelRecord> records = [];
        bool? isCommit = null;
        using RecordReader reader = new(view);
        while (reader.MoveNext())
        {
            RecordView record = reader.Current;
            string? value = record.HasValue ? Encoding.UTF8.GetString(record.Value) : null;
            if (view.IsControl) isCommit = ControlRecords.ReadType(record) == ControlRecordType.Commit;
            else records.Add(new(record.Offset, Encoding.UTF8.GetString(record.Key), value));
        }

        return new(view.Bytes.ToArray(), view.BaseOffset, view.NextOffset, view.ProducerId, isCommit, [.. records]);
    }
}
