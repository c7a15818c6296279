namespace KafkaCompatBroker.Protocol.Records;

/// <summary>The key, value and headers of a record, outside of its batch.</summary>
/// <param name="Codec">Of its batch. Without compression it might exceed max.message.bytes.</param>
public sealed record RecordCopy(byte[]? Key, byte[]? Value, RecordHeader[] Headers, CompressionType Codec, int SizeInBytes)
{
    public static RecordCopy Of(RecordBatchView batch, RecordView record)
    {
        List<RecordHeader> headers = [];
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add(new(header.Key.ToArray(), header.HasValue ? header.Value.ToArray() : default(ReadOnlyMemory<byte>?)));
        }

        byte[]? key = record.HasKey ? record.Key.ToArray() : null, value = record.HasValue ? record.Value.ToArray() : null;
        return new(key, value, [.. headers], batch.Codec, record.SizeInBytes);
    }
}
