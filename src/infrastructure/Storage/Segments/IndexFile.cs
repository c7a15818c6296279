using System.Buffers;
using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>An entry as an index file has it: a relative offset and a position, or a timestamp and a relative offset.</summary>
internal readonly record struct IndexPair(long Key, int Value);

/// <summary>The entries on both sides of a target; null where there is none.</summary>
/// <param name="AtOrBelow">An entry at or below the target.</param>
/// <param name="Above">An entry above the target.</param>
/// <param name="AreNearest">False when the file could not be read, so that other entries may lie between them.</param>
internal readonly record struct IndexNeighbours(IndexPair? AtOrBelow, IndexPair? Above, bool AreNearest);

/// <summary>
/// One index file of a closed segment, searched in place. Memory holds only the first entry of every block, so that a search needs one or
/// two pages of the file, and still has a result when they cannot be read. Any thread.
/// </summary>
internal sealed class IndexFile : IDisposable
{
    private const int BlockEntries = 512;
    private const int BlocksCheckedAtOnce = 16;

    private readonly ISegmentFile _file;
    private readonly int _entryBytes;
    private readonly IndexPair[] _firstOfBlocks;
    private int _mappedSearches;
    private bool _isClosed;

    private IndexFile(ISegmentFile file, int entryBytes)
    {
        _file = file;
        _entryBytes = entryBytes;
        Count = file.FileLength / entryBytes;
        _firstOfBlocks = new IndexPair[(Count + BlockEntries - 1) / BlockEntries];
    }

    public int Count { get; }

    public IndexPair? Last { get; private set; }

    /// <summary>Opens the file and checks all of it; null when it is missing, damaged or out of order.</summary>
    /// <param name="store">The file system.</param>
    /// <param name="entryBytes">The size of an entry, which also tells the kind of the index.</param>
    /// <param name="valueLimit">No value may reach it.</param>
    /// <param name="checksum">The CRC-32C of the file; 0 when it has none.</param>
    public static IndexFile? TryOpen(IFileStore store, string path, int entryBytes, long valueLimit, uint checksum = 0)
    {
        if (!store.FileExists(path)) return null;

        ISegmentFile file = store.OpenSegment(path);
        IndexFile? opened = null;
        try
        {
            IndexFile index = new(file, entryBytes);
            return opened = file.FileLength % entryBytes == 0 && index.TryCheck(valueLimit, checksum) ? index : null;
        }
        finally
        {
            if (opened is null) file.Dispose();
        }
    }

    /// <summary>Searches by key or, with <paramref name="byValue"/>, by value. Both rise through the file.</summary>
    public IndexNeighbours Find(long target, bool byValue, bool onlyCached)
    {
        int low = 0;
        int high = _firstOfBlocks.Length;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = IsAtOrBelow(_firstOfBlocks[middle], target, byValue) ? (middle + 1, high) : (low, middle);
        }

        IndexPair? next = low < _firstOfBlocks.Length ? _firstOfBlocks[low] : null;
        if (low == 0) return new(null, next, AreNearest: true);
        if (IsAtOrBelow(Last!.Value, target, byValue)) return new(Last, null, AreNearest: true);

        IndexNeighbours block = new(_firstOfBlocks[low - 1], next ?? Last, AreNearest: false);
        int position = (low - 1) * BlockEntries * _entryBytes;
        int length = Math.Min(BlockEntries, Count - ((low - 1) * BlockEntries)) * _entryBytes;
        return FindMapped(position, length, block, target, byValue) ?? FindByCall(position, length, block, target, byValue, onlyCached);
    }

    /// <inheritdoc cref="ISegmentFile.CloseDescriptor"/>
    public void CloseDescriptor() => _file.CloseDescriptor();

    /// <summary>Waits for the searches that touch the mapping, which never block. Afterwards the file may be rewritten.</summary>
    public void Dispose()
    {
        Interlocked.Exchange(ref _isClosed, true);
        for (SpinWait wait = default; Volatile.Read(ref _mappedSearches) > 0;) wait.SpinOnce();
        _file.Dispose();
    }

    private static bool IsAtOrBelow(IndexPair entry, long target, bool byValue) => (byValue ? entry.Value : entry.Key) <= target;

    private IndexNeighbours? FindMapped(int position, int length, in IndexNeighbours block, long target, bool byValue)
    {
        Interlocked.Increment(ref _mappedSearches);
        try
        {
            using MappedBytes? mapped = Volatile.Read(ref _isClosed) ? null : _file.TryMap(position, length, MappedContent.Index);
            return mapped is not null && mapped.TryGetSpan(out ReadOnlySpan<byte> bytes) ? FindIn(bytes, block, target, byValue) : null;
        }
        finally
        {
            Interlocked.Decrement(ref _mappedSearches);
        }
    }

    private IndexNeighbours FindByCall(int position, int length, in IndexNeighbours block, long target, bool byValue, bool onlyCached)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            Span<byte> bytes = buffer.AsSpan(0, length);
            bool isRead = onlyCached ? _file.TryReadCached(position, bytes) : _file.ReadInto(position, bytes) == length;
            return isRead ? FindIn(bytes, block, target, byValue) : block;
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // A bad sector in an index must not make the records unreadable.
            return block;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private IndexNeighbours FindIn(ReadOnlySpan<byte> bytes, in IndexNeighbours block, long target, bool byValue)
    {
        IndexPair below = block.AtOrBelow!.Value;
        IndexPair above = block.Above!.Value;
        for ((int low, int high) = (1, bytes.Length / _entryBytes); low < high;)
        {
            int middle = (low + high) >>> 1;
            IndexPair entry = EntryAt(bytes, middle);

            // The file was in order when it was opened, but may have been damaged since.
            if (entry.Key < below.Key || entry.Key > above.Key || entry.Value < below.Value || entry.Value > above.Value) return block;
            if (IsAtOrBelow(entry, target, byValue))
            {
                below = entry;
                low = middle + 1;
            }
            else
            {
                above = entry;
                high = middle;
            }
        }

        return new(below, above, AreNearest: true);
    }

    private bool TryCheck(long valueLimit, uint checksum)
    {
        const int EntriesAtOnce = BlocksCheckedAtOnce * BlockEntries;
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(Math.Min(Count, EntriesAtOnce) * _entryBytes);

        // Several timestamps may lead to one offset, but no two offsets to one position.
        int valueStepMin = _entryBytes == OffsetIndex.EntryBytes ? 1 : 0;
        IndexPair last = new(-1, -valueStepMin);
        uint computed = 0;
        for (int first = 0; first < Count; first += EntriesAtOnce)
        {
            int count = Math.Min(Count - first, EntriesAtOnce);
            Span<byte> bytes = buffer.Memory.Span[..(count * _entryBytes)];
            if (_file.ReadInto(first * _entryBytes, bytes) < bytes.Length) return false;
            computed = Crc32C.Append(computed, bytes);
            for (int at = 0; at < count; at++)
            {
                IndexPair entry = EntryAt(bytes, at);
                if (entry.Key <= last.Key || entry.Value < last.Value + valueStepMin || entry.Value >= valueLimit) return false;
                if (at % BlockEntries == 0) _firstOfBlocks[(first + at) / BlockEntries] = entry;
                last = entry;
            }

            Last = last;
        }

        return checksum == 0 || checksum == computed;
    }

    private IndexPair EntryAt(ReadOnlySpan<byte> bytes, int at)
    {
        ReadOnlySpan<byte> entry = bytes.Slice(at * _entryBytes, _entryBytes);
        long key = _entryBytes == OffsetIndex.EntryBytes
            ? BinaryPrimitives.ReadInt32BigEndian(entry) : BinaryPrimitives.ReadInt64BigEndian(entry);
        return new(key, BinaryPrimitives.ReadInt32BigEndian(entry[^sizeof(int)..]));
    }
}
