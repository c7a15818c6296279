using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;

namespace KafkaCompatBroker.WebConsole.Records;

/// <summary>The key, value and headers of a record, outside of its batch.</summary>
/// <param name="Codec">Of its batch. Without compression it might exceed max.message.bytes.</param>
internal sealed record RecordCopy(byte[]? Key, byte[]? Value, RecordHeader[] Headers, CompressionType Codec, int SizeInBytes)
{
    private const int ObjectBytes = 256;
    private const int HeaderBytes = 96;

    /// <summary>A <see cref="RecordKeeper"/>.</summary>
    public static FoundRecord Keep(int partition, RecordBatchView batch, RecordView record)
    {
        List<RecordHeader> headers = [];
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add(new(header.Key.ToArray(), header.HasValue ? header.Value.ToArray() : default(ReadOnlyMemory<byte>?)));
        }

        byte[]? key = record.HasKey ? record.Key.ToArray() : null, value = record.HasValue ? record.Value.ToArray() : null;
        return new(record.Offset, record.TimestampMs, Json: null)
        {
            Copy = new(key, value, [.. headers], batch.Codec, record.SizeInBytes),
            HeapBytes = ObjectBytes + record.SizeInBytes + ((long)HeaderBytes * headers.Count),
        };
    }
}
