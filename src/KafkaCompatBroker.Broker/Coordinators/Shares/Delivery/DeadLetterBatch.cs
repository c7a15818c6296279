using System.Globalization;
using System.Text;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>Dead letters as one batch: each says in its headers which record it stands for and why (KIP-1191).</summary>
/// <param name="groupId">The group that gave them up.</param>
/// <param name="source">Where the records are.</param>
/// <param name="bytesMax">How large the dead-letter topic lets a batch be.</param>
internal sealed class DeadLetterBatch(string groupId, Partition source, int bytesMax)
{
    // The most that lengths, time and offset take in a record with these headers.
    private const int RecordOverheadMax = 64;
    private const int ReadBytes = 1024 * 1024;

    private readonly Dictionary<long, (byte[]? Key, byte[]? Value)> _copies = [];

    /// <summary>A batch with the first of the letters, one at least. What is gone or too large for the topic is not copied.</summary>
    public RecordBatchBuilder Build(IReadOnlyList<DeadLetter> letters, bool copies, long nowMs)
    {
        long last = copies ? Math.Max(letters[0].Offset, Copy(letters)) : long.MaxValue;
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        foreach (DeadLetter letter in letters.TakeWhile(letter => letter.Offset <= last))
        {
            RecordHeader[] headers = Headers(letter);
            (byte[]? key, byte[]? value) = _copies.GetValueOrDefault(letter.Offset);
            long size = (long)RecordOverheadMax + (key?.Length ?? 0) + (value?.Length ?? 0)
                + headers.Sum(static header => header.Key.Length + header.Value!.Value.Length);
            if (batch.SizeInBytes + size > bytesMax)
            {
                if (batch.RecordCount > 0) break;
                (key, value) = (null, null);
            }

            batch.Append(nowMs, key, value, headers);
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

    /// <summary>Copies keys and values until there are enough for a batch.</summary>
    /// <returns>The last offset that was looked for.</returns>
    private long Copy(IReadOnlyList<DeadLetter> letters)
    {
        HashSet<long> wanted = [.. letters.Select(static letter => letter.Offset)];
        LogSlice slice = source.Log.Read(letters[0].Offset, ReadBytes, long.MaxValue, atLeastOneBatch: true);
        (long last, long copied) = (-1, 0);
        try
        {
            ReadOnlySpan<byte> bytes = slice.Memory.Span;
            while (last < letters[^1].Offset && RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok)
            {
                last = batch.LastOffset;
                bytes = bytes[batch.SizeInBytes..];
                using RecordReader reader = new(batch);
                while (!batch.IsControl && reader.MoveNext())
                {
                    RecordView record = reader.Current;
                    if (!wanted.Contains(record.Offset) || record.Key.Length + record.Value.Length > bytesMax) continue;
                    _copies[record.Offset] = (record.HasKey ? record.Key.ToArray() : null, record.HasValue ? record.Value.ToArray() : null);
                    copied += record.SizeInBytes;
                    if (copied >= bytesMax) return record.Offset;
                }
            }
        }
        catch (RecordFormatException)
        {
            // That may be why nobody could process them: their letters say where they are.
        }
        finally
        {
            slice.Lease.Dispose();
        }

        return last;
    }
}
