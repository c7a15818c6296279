using System.Buffers.Binary;
using System.Buffers.Text;
using System.Text;

namespace KafkaCompatBroker.Protocol.Records;

/// <summary>What one file or object has of a key.</summary>
/// <param name="Values">How many of its records have the key and a value.</param>
/// <param name="LastOffset">The offset of the last of them.</param>
/// <param name="UnreadableBytes">How much of it could not be searched.</param>
public readonly record struct KeyFinding(long Values, long? LastOffset, long UnreadableBytes)
{
    /// <summary>Continues a sentence about the file or object; null if that certainly has no value of the key.</summary>
    public string? Text => Values == 1 ? $"has a value of the key, at offset {LastOffset}"
        : Values > 1 ? $"has {Values} values of the key, the last at offset {LastOffset}"
        : UnreadableBytes > 0 ? $"may have a value of the key, in {UnreadableBytes} bytes that cannot be read as records"
        : null;
}

/// <summary>
/// Looks for the values of a key, to prove that it has been erased. So it also reads what no consumer gets: aborted and superseded
/// records, and batches with a wrong checksum.
/// </summary>
/// <param name="key">Text, or Base64. If it can be both, both keys are looked for.</param>
public sealed class KeySearch(string key)
{
    private readonly byte[] _text = Encoding.UTF8.GetBytes(key);
    private readonly byte[]? _decoded = Base64.IsValid(key) ? Convert.FromBase64String(key) : null;
    private byte[] _room = new byte[64 * 1024];

    /// <summary>Reads batches up to the length that the stream has now.</summary>
    /// <exception cref="IOException">The stream cannot be read, or has become shorter.</exception>
    public KeyFinding Search(Stream batches)
    {
        KeyFinding found = default;
        for (long left = batches.Length; left > 0;)
        {
            Span<byte> head = _room.AsSpan(0, (int)Math.Min(left, RecordBatchLayout.SizeUpToMagic));
            batches.ReadExactly(head);
            if (SizeOf(head) is not { } size || size > left)
            {
                // Zeros are what preallocation and crashes leave at the end of a log.
                bool isEmpty = !head.ContainsAnyExcept((byte)0) && HasOnlyZeros(batches, left - head.Length);
                return isEmpty ? found : found with { UnreadableBytes = found.UnreadableBytes + left };
            }

            if (_room.Length < size) Array.Resize(ref _room, size);
            batches.ReadExactly(_room.AsSpan(head.Length..size));
            RecordBatchView.TryRead(_room, out RecordBatchView batch);
            found = Search(batch, found);
            left -= size;
        }

        return found;
    }

    private static int? SizeOf(ReadOnlySpan<byte> head) =>
        head.Length < RecordBatchLayout.SizeUpToMagic || RecordBatchView.TryRead(head, out _) == RecordBatchStatus.Corrupt ? null
        : RecordBatchLayout.Overhead + BinaryPrimitives.ReadInt32BigEndian(head[RecordBatchLayout.Length..]);

    private bool HasOnlyZeros(Stream stream, long length)
    {
        for (; length > 0; length -= _room.Length)
        {
            Span<byte> some = _room.AsSpan(0, (int)Math.Min(length, _room.Length));
            stream.ReadExactly(some);
            if (some.ContainsAnyExcept((byte)0)) return false;
        }

        return true;
    }

    private KeyFinding Search(RecordBatchView batch, KeyFinding found)
    {
        try
        {
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                RecordView record = records.Current;
                bool hasKey = record.Key.SequenceEqual(_text) || (_decoded is [_, ..] && record.Key.SequenceEqual(_decoded));
                if (hasKey && record.HasValue && !batch.IsControl) found = new(found.Values + 1, record.Offset, found.UnreadableBytes);
            }

            return found;
        }
        catch (RecordFormatException)
        {
            return found with { UnreadableBytes = found.UnreadableBytes + batch.SizeInBytes };
        }
    }
}
