using KafkaCompatBroker.Protocol.Records.Compression;

namespace KafkaCompatBroker.Protocol.Records;

/// <summary>Finds the timestamp of a record inside its batch.</summary>
public static class RecordTimestamps
{
    /// <summary>Of the first record from an offset on, or of the newest if compaction has left none; -1 if it cannot be read.</summary>
    /// <param name="bytes">Begin with the batch.</param>
    public static long At(ReadOnlySpan<byte> bytes, long offset)
    {
        if (RecordBatchView.TryRead(bytes, out RecordBatchView batch) != RecordBatchStatus.Ok) return -1;
        try
        {
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                if (records.Current.Offset >= offset) return Math.Max(-1, records.Current.TimestampMs);
            }

            return Math.Max(-1, batch.MaxTimestamp);
        }
        catch (Exception cause) when (cause is RecordFormatException or DecompressionMemoryException)
        {
            return -1;
        }
    }
}
