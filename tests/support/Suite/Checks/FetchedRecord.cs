using System.Text;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Suite.Checks;

/// <summary>A record of a fetch response. The value of a transaction marker is its type.</summary>
internal sealed record FetchedRecord(long Offset, string Value, long TimestampMs, CompressionType Codec)
{
    public static IEnumerable<string> Texts(ReadOnlyMemory<byte>? records) =>
        In(records).Select(record => $"{record.Offset}:{record.Value}");

    public static List<FetchedRecord> In(ReadOnlyMemory<byte>? records)
    {
        List<FetchedRecord> found = [];
        for (ReadOnlySpan<byte> rest = records.GetValueOrDefault().Span; !rest.IsEmpty;)
        {
            RecordBatchView.TryRead(rest, out RecordBatchView batch);
            if (batch.SizeInBytes == 0 || !batch.IsCrcValid()) throw new CheckFailedException("a fetched batch is cut or has a wrong CRC");
            using RecordReader reader = new(batch);
            while (reader.MoveNext())
            {
                RecordView record = reader.Current;
                string value = batch.IsControl ? $"{ControlRecords.ReadType(record)}" : Encoding.UTF8.GetString(record.Value);
                found.Add(new(record.Offset, value, record.TimestampMs, batch.Codec));
            }

            rest = rest[batch.SizeInBytes..];
        }

        return found;
    }
}
