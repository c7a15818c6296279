using System.IO.Hashing;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>Returns batches from an offset on, or from the log start if that is later. It returns none only at the end.</summary>
public delegate Fetched LogRead(long offset);

internal delegate T RecordSelector<out T>(RecordBatchView batch, RecordView record);

/// <summary>What a comparison needs of a record or of a transaction marker.</summary>
/// <param name="Key">The hash of its key; null for a marker and for a record without a key.</param>
/// <param name="IsTombstone">Whether it has no value.</param>
/// <param name="Producer">The producer of its transaction; null outside a transaction.</param>
/// <param name="IsCommit">Null unless it is a marker.</param>
internal readonly record struct KeyedRecord(long Offset, UInt128? Key, bool IsTombstone, long? Producer, bool? IsCommit)
{
    public static KeyedRecord Of(RecordBatchView batch, RecordView record) => new(
        record.Offset, record.HasKey && !batch.IsControl ? XxHash128.HashToUInt128(record.Key) : null, !record.HasValue,
        batch.IsTransactional ? batch.ProducerId : null,
        batch.IsControl ? ControlRecords.ReadType(record) == ControlRecordType.Commit : null);
}

/// <summary>Reads the records and markers of one log, with one response in memory.</summary>
internal sealed class LogRecords(LogRead read)
{
    /// <summary>The log start offset in the last response.</summary>
    public long Start { get; private set; }

    /// <summary>Where the last reading ends: at the end that it was given, or at that of the log when it began.</summary>
    public long End { get; private set; }

    public long Responses { get; private set; }

    /// <exception cref="CommandFailure">A batch is damaged.</exception>
    public IEnumerable<T> Read<T>(long from, RecordSelector<T> select, long end = long.MaxValue)
    {
        while (from < end)
        {
            Fetched fetched = read(from);
            Responses++;
            Start = fetched.Range.Start;
            End = end = Math.Min(end, fetched.Range.End);
            if (fetched.Batches.IsEmpty) yield break;
            List<T> records = [];
            from = Select(fetched.Batches.Span, new(Math.Max(from, Start), end), select, records);
            foreach (T record in records) yield return record;
        }
    }

    /// <summary>Returns the next offset.</summary>
    private static long Select<T>(ReadOnlySpan<byte> bytes, LogRange wanted, RecordSelector<T> select, List<T> found)
    {
        long next = wanted.Start;
        while (RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok && batch.IsCrcValid())
        {
            bytes = bytes[batch.SizeInBytes..];
            next = batch.NextOffset;
            if (BatchRewriting.IsUnknownControl(batch)) continue;
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                long offset = records.Current.Offset;
                if (offset >= wanted.Start && offset < wanted.End) found.Add(select(batch, records.Current));
            }
        }

        return next > wanted.Start ? next : throw new CommandFailure($"The batch at offset {wanted.Start} cannot be read.");
    }
}
