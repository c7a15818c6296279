using System.Buffers.Binary;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// An aborted transaction: consumers of committed data skip the producer's records from <see cref="FirstOffset"/> to the marker at
/// <see cref="LastOffset"/>. <see cref="LastStableOffset"/> is what it was right after the abort.
/// </summary>
public readonly record struct AbortedTransaction(long ProducerId, long FirstOffset, long LastOffset, long LastStableOffset);

/// <summary>
/// The aborted transactions whose markers are in one segment, in order of the markers. One writer, any readers: what a reader has seen
/// published is never written again.
/// </summary>
internal sealed class TransactionIndex
{
    public const int EntryBytes = 34;
    private const short Version = 0;

    private Published _published = new([], 0);

    public int Count => Volatile.Read(ref _published).Count;

    /// <summary>Describes the entries that it has now. For the writer.</summary>
    public IndexPrefix Prefix => IndexPrefix.Of(Entries);

    /// <summary>-1 without entries.</summary>
    public long LastMarkerOffset => Entries is [.., var last] ? last.LastOffset : -1;

    public ReadOnlySpan<AbortedTransaction> Entries => Volatile.Read(ref _published).Entries;

    public void Append(in AbortedTransaction transaction)
    {
        (AbortedTransaction[] room, int count) = _published;
        if (count == room.Length)
        {
            Array.Resize(ref room, Math.Max(4, count * 2));
        }

        room[count] = transaction;
        Publish(room, count + 1);
    }

    /// <summary>Adds the transactions that a reader of [from, to) needs; true when later segments cannot hold more of them.</summary>
    public bool Collect(long from, long to, List<AbortedTransaction> into)
    {
        ReadOnlySpan<AbortedTransaction> entries = Entries;
        int first = entries.BinarySearch(new MarkerOffset(from));
        foreach (AbortedTransaction transaction in entries[(first < 0 ? ~first : first)..])
        {
            if (transaction.FirstOffset < to)
            {
                into.Add(transaction);
            }

            if (transaction.LastStableOffset >= to)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Forgets transactions whose marker is at or above the offset. False when nothing changed.</summary>
    public bool Truncate(long offset)
    {
        ReadOnlySpan<AbortedTransaction> entries = Entries;
        int keep = entries.Length;
        while (keep > 0 && entries[keep - 1].LastOffset >= offset)
        {
            keep--;
        }

        if (keep == entries.Length)
        {
            return false;
        }

        Publish(entries[..keep].ToArray(), keep);
        return true;
    }

    /// <summary>The entries of the file from one on.</summary>
    public byte[] ToBytes(int from = 0)
    {
        ReadOnlySpan<AbortedTransaction> entries = Entries[from..];
        var bytes = new byte[entries.Length * EntryBytes];
        for (int at = 0; at < entries.Length; at++)
        {
            WriteEntry(bytes.AsSpan(at * EntryBytes), entries[at]);
        }

        return bytes;
    }

    /// <summary>Reads a file of the same format; null when it is torn or cannot belong to a segment with these offsets.</summary>
    public static TransactionIndex? TryParse(long baseOffset, long nextOffset, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length % EntryBytes != 0)
        {
            return null;
        }

        var transactions = new AbortedTransaction[bytes.Length / EntryBytes];
        long before = baseOffset - 1;
        for (int at = 0; at < transactions.Length; at++)
        {
            ReadOnlySpan<byte> entry = bytes.Slice(at * EntryBytes, EntryBytes);
            var transaction = new AbortedTransaction(
                BinaryPrimitives.ReadInt64BigEndian(entry[2..]),
                BinaryPrimitives.ReadInt64BigEndian(entry[10..]),
                BinaryPrimitives.ReadInt64BigEndian(entry[18..]),
                BinaryPrimitives.ReadInt64BigEndian(entry[26..]));
            bool valid = BinaryPrimitives.ReadInt16BigEndian(entry) == Version
                && transaction.LastOffset > before
                && transaction.LastOffset < nextOffset
                && transaction.FirstOffset < transaction.LastOffset;
            if (!valid)
            {
                return null;
            }

            transactions[at] = transaction;
            before = transaction.LastOffset;
        }

        var index = new TransactionIndex();
        index.Publish(transactions, transactions.Length);
        return index;
    }

    private void Publish(AbortedTransaction[] room, int count) => Volatile.Write(ref _published, new Published(room, count));

    private static void WriteEntry(Span<byte> entry, in AbortedTransaction transaction)
    {
        BinaryPrimitives.WriteInt16BigEndian(entry, Version);
        BinaryPrimitives.WriteInt64BigEndian(entry[2..], transaction.ProducerId);
        BinaryPrimitives.WriteInt64BigEndian(entry[10..], transaction.FirstOffset);
        BinaryPrimitives.WriteInt64BigEndian(entry[18..], transaction.LastOffset);
        BinaryPrimitives.WriteInt64BigEndian(entry[26..], transaction.LastStableOffset);
    }

    private readonly struct MarkerOffset(long offset) : IComparable<AbortedTransaction>
    {
        public int CompareTo(AbortedTransaction other) => offset.CompareTo(other.LastOffset);
    }

    private sealed record Published(AbortedTransaction[] Room, int Count)
    {
        public ReadOnlySpan<AbortedTransaction> Entries => Room.AsSpan(0, Count);
    }
}
