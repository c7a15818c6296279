using System.Buffers;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// The sorted entries of one index. Memory holds the newest ones, the tail. Older ones are only in the file, and memory holds the last
/// entry and the checksum of each block of them. So a block that was damaged, or rewritten after a truncation, is never believed.
/// </summary>
/// <remarks>
/// Readers take no lock: what they have seen published is never written again. The caller makes changes exclude each other.
/// </remarks>
internal abstract class IndexEntries<TEntry> : IDisposable
    where TEntry : unmanaged
{
    private const int BlockEntries = 512;

    // Fewer are not worth a read of the file.
    private const int ReleasedEntriesMin = 16;

    private Parts _parts = Parts.Empty;
    private IndexSpillFile? _file;

    /// <summary>The segment that has the file. An index without one stays in memory.</summary>
    public Segment? Segment { get; set; }

    public int Count => Current.Count;

    /// <summary>Describes the entries that it has now. For the writer.</summary>
    public IndexPrefix Prefix => new(Count, Crc32C.Append(Current.LastBlock.MemoryChecksum, MemoryMarshal.AsBytes(Current.Tail)));

    /// <summary>The CRC-32C of its complete file. For the writer.</summary>
    public uint Checksum => Crc32C.Append(Current.LastBlock.FileChecksum, Encode(Current.Tail));

    /// <summary>The CRC-32C of the last entry of that file; 0 without one.</summary>
    public uint LastChecksum => LastEntry is { } last ? Crc32C.Compute(Encode([last])) : 0;

    protected Parts Current => Volatile.Read(ref _parts);

    protected TEntry? LastEntry => Current switch
    {
        { Tail: [.., var last] } => last,
        { Blocks: [.., var block] } => block.Last,
        _ => null,
    };

    protected IndexSpillFile SpillFile
    {
        get
        {
            if (_file is null) Interlocked.CompareExchange(ref _file, new(Segment!, Suffix), null);
            return _file;
        }
    }

    protected abstract string Suffix { get; }

    protected abstract int BytesPerEntry { get; }

    /// <summary>All entries as the file has them. It may wait for the device.</summary>
    /// <exception cref="IOException">The file cannot be read or is damaged.</exception>
    public byte[] ToBytes()
    {
        Parts parts = Current;
        ReadOnlySpan<TEntry> tail = parts.Tail;
        byte[] bytes = new byte[(parts.Released + tail.Length) * BytesPerEntry];
        Span<byte> released = bytes.AsSpan(0, parts.Released * BytesPerEntry);
        if (parts.Released > 0 && !(SpillFile.TryRead(0, released, onlyCached: false)
            && Crc32C.Compute(released) == parts.LastBlock.FileChecksum))
        {
            throw new IOException($"{Segment!.PathOf(Suffix)} cannot be read, or is damaged.");
        }

        Encode(tail, bytes.AsSpan(released.Length));
        return bytes;
    }

    /// <summary>Whether the file has all entries that have left memory. It may wait for the device.</summary>
    public virtual bool IsReadable()
    {
        Parts parts = Current;
        using IMemoryOwner<TEntry> buffer = RentBlock();
        return Enumerable.Range(0, parts.Blocks.Length).All(block => TryRead(parts, block, buffer, onlyCached: false, out _));
    }

    /// <summary>Closes the file; the next read opens it again. Called under the segment's lock.</summary>
    public void CloseFile() => _file?.Close();

    /// <summary>Afterwards only memory is searched. Called under the segment's lock.</summary>
    public void Dispose()
    {
        if (_file is not null || Current.Released > 0) SpillFile.Dispose();
    }

    /// <summary>Drops the first entries from memory. The file must have them.</summary>
    protected void ReleaseFirst(int released)
    {
        Parts parts = _parts;
        if (released - parts.Released < ReleasedEntriesMin) return;

        var blocks = new Block[(released + BlockEntries - 1) / BlockEntries];
        parts.Blocks.CopyTo(blocks, 0);
        ReadOnlySpan<TEntry> tail = parts.Tail;
        Block last = parts.LastBlock;
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BlockEntries * BytesPerEntry);
        for (int at = parts.Released; at < released;)
        {
            ReadOnlySpan<TEntry> entries = tail[..Math.Min(released - at, BlockEntries - (at % BlockEntries))];
            Encode(entries, buffer);
            blocks[at / BlockEntries] = last = new(
                entries[^1], Crc32C.Append(last.FileChecksum, buffer.AsSpan(0, entries.Length * BytesPerEntry)),
                Crc32C.Append(last.MemoryChecksum, MemoryMarshal.AsBytes(entries)));
            tail = tail[entries.Length..];
            at += entries.Length;
        }

        ArrayPool<byte>.Shared.Return(buffer);

        // A busy log adds about as many until the next release.
        Volatile.Write(ref _parts, new(blocks, released, tail, capacity: tail.Length * 9 / 4));
    }

    protected abstract void Encode(in TEntry entry, Span<byte> bytes);

    protected abstract TEntry Decode(ReadOnlySpan<byte> bytes);

    protected void AddToTail(in TEntry entry)
    {
        while (!_parts.TryAdd(entry)) Reserve(4 + (_parts.Tail.Length / 2));
    }

    protected void Reserve(int moreEntries) =>
        Volatile.Write(ref _parts, new(_parts.Blocks, _parts.Released, _parts.Tail, capacity: _parts.Tail.Length + moreEntries));

    /// <summary>The entries on both sides of a target, by a key that never falls from one entry to the next.</summary>
    /// <returns>If the file cannot be read, they are not the nearest ones.</returns>
    protected (TEntry? AtOrBelow, TEntry? Above, bool AreNearest) Find(long target, Func<TEntry, long> keyOf, bool onlyCached)
    {
        Parts parts = Current;
        int block = parts.BlocksUpTo(target, keyOf);
        TEntry? before = block > 0 ? parts.Blocks[block - 1].Last : null;
        if (block == parts.Blocks.Length) return Around(parts.Tail);

        using IMemoryOwner<TEntry> buffer = RentBlock();
        return TryRead(parts, block, buffer, onlyCached, out ReadOnlySpan<TEntry> entries)
            ? Around(entries) : (before, parts.Blocks[block].Last, false);

        (TEntry?, TEntry?, bool) Around(ReadOnlySpan<TEntry> sorted)
        {
            int count = CountUpTo(sorted, target, keyOf);
            return (count > 0 ? sorted[count - 1] : before, count < sorted.Length ? sorted[count] : null, true);
        }
    }

    /// <summary>Forgets the entries above a target. False if it also had to forget others, whose block could not be read.</summary>
    protected virtual bool TryTruncate(long target, Func<TEntry, long> keyOf)
    {
        Parts parts = _parts;
        if (LastEntry is not { } last || keyOf(last) <= target) return true;

        int block = parts.BlocksUpTo(target, keyOf);
        using IMemoryOwner<TEntry> buffer = RentBlock();
        ReadOnlySpan<TEntry> entries = parts.Tail;
        bool isRead = block == parts.Blocks.Length || TryRead(parts, block, buffer, onlyCached: false, out entries);
        int count = CountUpTo(entries, target, keyOf);
        int released = Math.Min(parts.Released, block * BlockEntries);
        Volatile.Write(ref _parts, new(parts.Blocks[..block], released, entries[..count], capacity: count));
        return isRead;
    }

    protected static IMemoryOwner<TEntry> RentBlock() => MemoryPool<TEntry>.Shared.Rent(BlockEntries);

    /// <summary>False, with no entries, if the block is unreadable, is not what was written, or is not cached and has to be.</summary>
    protected bool TryRead(Parts parts, int block, IMemoryOwner<TEntry> buffer, bool onlyCached, out ReadOnlySpan<TEntry> entries)
    {
        int first = block * BlockEntries;
        Span<TEntry> decoded = buffer.Memory.Span[..Math.Min(BlockEntries, parts.Released - first)];
        using IMemoryOwner<byte> rented = MemoryPool<byte>.Shared.Rent(decoded.Length * BytesPerEntry);
        Span<byte> bytes = rented.Memory.Span[..(decoded.Length * BytesPerEntry)];
        bool isRead = SpillFile.TryRead(first * BytesPerEntry, bytes, onlyCached)
            && Crc32C.Append(block > 0 ? parts.Blocks[block - 1].FileChecksum : 0, bytes) == parts.Blocks[block].FileChecksum;
        for (int at = 0; isRead && at < decoded.Length; at++) decoded[at] = Decode(bytes[(at * BytesPerEntry)..]);
        entries = isRead ? decoded : [];
        return isRead;
    }

    protected static int CountUpTo(ReadOnlySpan<TEntry> entries, long target, Func<TEntry, long> keyOf)
    {
        int low = 0;
        for (int high = entries.Length; low < high;)
        {
            int middle = (low + high) >>> 1;
            (low, high) = keyOf(entries[middle]) <= target ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    protected byte[] Encode(ReadOnlySpan<TEntry> entries)
    {
        byte[] bytes = new byte[entries.Length * BytesPerEntry];
        Encode(entries, bytes);
        return bytes;
    }

    private void Encode(ReadOnlySpan<TEntry> entries, Span<byte> bytes)
    {
        for (int at = 0; at < entries.Length; at++) Encode(entries[at], bytes[(at * BytesPerEntry)..]);
    }

    /// <summary>Both checksums cover the index from its start to the end of the block.</summary>
    /// <param name="MemoryChecksum">For <see cref="IndexPrefix"/>.</param>
    protected readonly record struct Block(TEntry Last, uint FileChecksum, uint MemoryChecksum);

    /// <summary>One consistent view of the index. Only its tail grows.</summary>
    protected sealed class Parts
    {
        private readonly TEntry[] _tail;
        private volatile int _tailCount;

        public Parts(Block[] blocks, int released, ReadOnlySpan<TEntry> tail, int capacity)
        {
            (Blocks, Released, _tail, _tailCount) = (blocks, released, capacity > 0 ? new TEntry[capacity] : [], tail.Length);
            tail.CopyTo(_tail);
        }

        public static Parts Empty { get; } = new([], 0, [], 0);

        /// <summary>The last one may be incomplete.</summary>
        public Block[] Blocks { get; }

        /// <summary>The number of entries before the tail.</summary>
        public int Released { get; }

        public ReadOnlySpan<TEntry> Tail => _tail.AsSpan(0, _tailCount);

        public int Count => Released + _tailCount;

        public Block LastBlock => Blocks is [.., var last] ? last : default;

        public bool TryAdd(in TEntry entry)
        {
            if (_tailCount == _tail.Length) return false;
            _tail[_tailCount] = entry;
            _tailCount++;
            return true;
        }

        /// <summary>The number of blocks that have no entry above a target.</summary>
        public int BlocksUpTo(long target, Func<TEntry, long> keyOf)
        {
            // Most searches end in the tail.
            if (Blocks is not [.., var last] || keyOf(last.Last) <= target) return Blocks.Length;

            int low = 0;
            for (int high = Blocks.Length; low < high;)
            {
                int middle = (low + high) >>> 1;
                (low, high) = keyOf(Blocks[middle].Last) <= target ? (middle + 1, high) : (low, middle);
            }

            return low;
        }
    }
}
