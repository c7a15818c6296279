using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>Reads a log as consumers do: in pieces, and with what the fetch says of aborted transactions.</summary>
internal sealed class LogConsumer
{
    private readonly HashSet<long> _aborted = [];
    private readonly List<AbortedTransaction> _ahead = [];

    /// <summary>What was read.</summary>
    public List<RecordFacts> Records { get; } = [];

    /// <summary>Offsets of records that a reader of committed data skips.</summary>
    public HashSet<long> Skipped { get; } = [];

    /// <summary>Reads from an offset to the end of the log.</summary>
    /// <exception cref="InvariantViolation">A piece cannot be read.</exception>
    public void Read(PartitionLog log, long offset, int bytesMax)
    {
        Records.Clear();
        Skipped.Clear();
        long next = offset;
        while (next < log.LogEndOffset)
        {
            LogSlice slice = log.Read(next, bytesMax, log.LogEndOffset, atLeastOneBatch: true);
            using (slice.Lease)
            {
                if (slice.Status != ReadStatus.Ok) throw new InvariantViolation("Read", $"{slice.Status} at {next} of {log.LogEndOffset}");
                if (slice.Memory.IsEmpty) return;
                next = Take(log, slice.Memory.Span, next, offset);
            }
        }
    }

    /// <summary>Key, value and all of a record.</summary>
    public static RecordFacts FactsOf(in RecordBatchView batch, in RecordView record)
    {
        bool? marker = batch.IsControl ? ControlRecords.ReadType(record) == ControlRecordType.Commit : null;
        return new RecordFacts(
            record.Offset, record.TimestampMs, batch.PartitionLeaderEpoch, batch.ProducerId,
            marker is null && record.HasKey ? BinaryPrimitives.ReadInt32BigEndian(record.Key) : -1,
            marker is null && record.HasValue ? BinaryPrimitives.ReadInt64BigEndian(record.Value) : -1, marker);
    }

    private long Take(PartitionLog log, ReadOnlySpan<byte> bytes, long fetched, long from)
    {
        // As in a Fetch response: the aborted transactions up to the end of the last batch's segment, in the order of their markers.
        _aborted.Clear();
        _ahead.Clear();
        _ahead.AddRange(log.AbortedTransactions(fetched, log.UpperBoundAt(EndOf(bytes) - 1)));
        long next = fetched;
        while (!bytes.IsEmpty)
        {
            if (RecordBatchView.TryRead(bytes, out RecordBatchView batch) != RecordBatchStatus.Ok || !batch.IsCrcValid())
            {
                throw new InvariantViolation("Read", $"what follows {next} is no batch");
            }

            if (batch.LastOffset < next) throw new InvariantViolation("Order", $"batch {batch.BaseOffset} comes after {next}");
            Take(batch, from);
            next = batch.NextOffset;
            bytes = bytes[batch.SizeInBytes..];
        }

        return next;
    }

    private static long EndOf(ReadOnlySpan<byte> bytes)
    {
        long end = 0;
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            end = batch.NextOffset;
        }

        return end;
    }

    private void Take(in RecordBatchView batch, long from)
    {
        long last = batch.LastOffset;
        foreach (AbortedTransaction transaction in _ahead)
        {
            if (transaction.FirstOffset <= last) _aborted.Add(transaction.ProducerId);
        }

        _ahead.RemoveAll(transaction => transaction.FirstOffset <= last);
        using RecordReader records = new(batch);
        while (records.MoveNext())
        {
            RecordFacts facts = FactsOf(batch, records.Current);
            if (facts.Marker == false) _aborted.Remove(facts.ProducerId);
            if (facts.Offset < from) continue;
            Records.Add(facts);
            if (batch.IsTransactional && !batch.IsControl && _aborted.Contains(batch.ProducerId)) Skipped.Add(facts.Offset);
        }
    }
}
