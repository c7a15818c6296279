using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Remote;

/// <summary>Searches index files that come from a remote store. The caller must confirm a result with the batch that it leads to.</summary>
public static class RemoteIndexes
{
    /// <summary>
    /// The position of a batch that ends at or before an offset, and the last offset of that batch or of a later one; (0, -1) without one.
    /// </summary>
    public static (int Position, long LastOffset) FindPosition(byte[] offsetIndex, long baseOffset, long offset)
    {
        BinarySearch search = new(CountEntries(offsetIndex, OffsetIndex.EntryBytes));
        while (!search.IsDone) search.Narrow(LastOffsetOf(search.Middle) <= offset);
        int at = search.Passing - 1;
        return at < 0 ? (0, -1) : (ReadInt32(offsetIndex, (at * OffsetIndex.EntryBytes) + sizeof(int)), LastOffsetOf(at));

        long LastOffsetOf(int entry) => baseOffset + ReadInt32(offsetIndex, entry * OffsetIndex.EntryBytes);
    }

    /// <summary>An offset before which every record is older than a timestamp. A malformed index gives the base offset.</summary>
    public static long FindOffset(byte[] timeIndex, long baseOffset, long nextOffset, long timestampMs)
    {
        // The file has no checksum. The entry before the nearest one is early enough even if either of the two is damaged.
        TimeIndex? index = TimeIndex.TryParse(baseOffset, UsedPart(timeIndex, TimeIndex.EntryBytes), nextOffset);
        return index?.Lookup(timestampMs - 1) is { } nearest ? index.Lookup(nearest.TimestampMs - 1)?.Offset ?? baseOffset : baseOffset;
    }

    /// <summary>The largest timestamp of a full segment, which is in the last entry; -1 without entries.</summary>
    public static long FindLargestTimestamp(byte[] timeIndex) => UsedPart(timeIndex, TimeIndex.EntryBytes) is { IsEmpty: false } used
        ? BinaryPrimitives.ReadInt64BigEndian(used[^TimeIndex.EntryBytes..]) : -1;

    /// <summary>
    /// Adds the aborted transactions that a reader of [from, to) needs. True if later segments cannot have more of them; null if the index
    /// is malformed.
    /// </summary>
    /// <param name="transactionIndex">The file.</param>
    /// <param name="segment">The offsets of its segment, and the offset from which its markers are not those of the reader's log.</param>
    /// <param name="from">The first offset that is read.</param>
    /// <param name="to">The offset after the last.</param>
    /// <param name="found">Receives the transactions.</param>
    public static bool? CollectAborted(
        byte[] transactionIndex, (long BaseOffset, long NextOffset, long ValidEnd) segment, long from, long to,
            List<AbortedTransaction> found)
    {
        TransactionIndex? index = TransactionIndex.TryParse(segment.BaseOffset, segment.NextOffset, transactionIndex);
        index?.Truncate(segment.ValidEnd);
        return index?.Collect(from, to, found);
    }

    private static ReadOnlySpan<byte> UsedPart(byte[] index, int entryBytes) =>
        index.AsSpan(0, CountEntries(index, entryBytes) * entryBytes);

    // Apache Kafka allocates its indexes in advance, and after a crash it may copy one with the unused zeros at its end.
    private static int CountEntries(byte[] index, int entryBytes) =>
        Math.Min(index.Length / entryBytes, (index.AsSpan().LastIndexOfAnyExcept((byte)0) + entryBytes) / entryBytes);

    private static int ReadInt32(byte[] bytes, int position) => BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(position));
}
