using System.Globalization;
using System.Text;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>Builds a batch of dead-letter records. The headers of each name the source record and the cause (KIP-1191).</summary>
/// <param name="groupId">The group that failed to process the records.</param>
/// <param name="source">The partition of the source records.</param>
/// <param name="bytesMax">The maximum batch size of the dead-letter topic.</param>
internal sealed class DeadLetterBatch(string groupId, Partition source, int bytesMax)
{
    // The maximum size of the lengths, timestamp and offset in a record with these headers.
    private const int RecordOverheadMax = 64;
    private const int ReadBytes = 1024 * 1024;

    private readonly Dictionary<long, RecordCopy> _copies = [];

    /// <summary>
    /// Builds a batch of the first dead letters, at least one. Records that are deleted or too large for the topic are not copied.
    /// </summary>
    /// <remarks><paramref name="remote"/> has the source records if they are in the remote store.</remarks>
    public RecordBatchBuilder Build(IReadOnlyList<DeadLetter> letters, bool copies, ReadOnlyMemory<byte> remote, long wallClockMs)
    {
        long last = copies ? Math.Max(letters[0].Offset, Copy(letters, remote.Span)) : long.MaxValue;
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        foreach (DeadLetter letter in letters.TakeWhile(letter => letter.Offset <= last))
        {
            RecordHeader[] headers = Headers(letter);
            RecordCopy? copy = _copies.GetValueOrDefault(letter.Offset);
            long size = (long)RecordOverheadMax + (copy?.SizeInBytes ?? 0)
                + headers.Sum(static header => header.Key.Length + header.Value!.Value.Length);
            if (batch.SizeInBytes + size > bytesMax)
            {
                if (batch.RecordCount > 0) break;
                copy = null;
            }

            // A record that was a dead letter before has headers of these names. The new ones replace them, as in Kafka (KAFKA-21197).
            IEnumerable<RecordHeader> kept =
                copy?.Headers.Where(own => !Array.Exists(headers, header => header.Key.Span.SequenceEqual(own.Key.Span))) ?? [];
            batch.Append(wallClockMs, copy?.Key, copy?.Value, [.. kept, .. headers]);
        }

        return batch;
    }

    private static RecordHeader Header(string name, string text) => new("__dlq.errors." + name, Encoding.UTF8.GetBytes(text));

    private static RecordHeader Header(string name, long number) => Header(name, number.ToString(CultureInfo.InvariantCulture));

    private RecordHeader[] Headers(DeadLetter letter) =>
    [
        Header("topic", source.Name.Topic),
        Header("partition", source.Name.Partition),
        Header("offset", letter.Offset),
        Header("group", groupId),
        Header("delivery.count", letter.DeliveryCount),
        Header("message", letter.IsRejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."),
    ];

    /// <summary>Copies records until there are enough for a batch.</summary>
    /// <returns>The last offset that was looked for.</returns>
    private long Copy(IReadOnlyList<DeadLetter> letters, ReadOnlySpan<byte> remote)
    {
        HashSet<long> wanted = [.. letters.Select(static letter => letter.Offset)];
        LogSlice slice = source.Log.Read(letters[0].Offset, ReadBytes, long.MaxValue, atLeastOneBatch: true);
        long last = -1;
        long copied = 0;
        try
        {
            ReadOnlySpan<byte> bytes = remote.IsEmpty ? slice.Memory.Span : remote;
            while (last < letters[^1].Offset && RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok)
            {
                last = batch.LastOffset;
                bytes = bytes[batch.SizeInBytes..];
                using RecordReader reader = new(batch);
                while (!batch.IsControl && reader.MoveNext())
                {
                    RecordView record = reader.Current;
                    if (!wanted.Contains(record.Offset) || record.SizeInBytes > bytesMax) continue;
                    _copies[record.Offset] = RecordCopy.Of(batch, record);
                    copied += record.SizeInBytes;
                    if (copied >= bytesMax) return record.Offset;
                }
            }
        }
        catch (Exception cause) when (cause is RecordFormatException or DecompressionMemoryException)
        {
            // The corruption may be why no member could process the records. Their dead letters still give their offsets.
        }
        finally
        {
            slice.Lease.Dispose();
        }

        return last;
    }
}
