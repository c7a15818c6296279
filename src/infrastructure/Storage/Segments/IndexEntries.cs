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

    // A lagging reader searches the same block many times. A cache for each thread and kind of index bounds the memory, and needs no lock.
    private static readonly ThreadLocal<VerifiedBlocks> LastRead = new();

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
        LastRead.Value?.Forget(parts.Blocks);
        return Enumerable.Range(0, parts.Blocks.Length).All(block => TryRead(parts, block, onlyCached: false, out _));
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
                Summarize(entries, at % BlockEntries > 0 ? last.Last : null),
                Crc32C.Append(last.FileChecksum, buffer.AsSpan(0, entries.Length * BytesPerEntry)),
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

    /// <summary>What memory keeps of a block. It must have the keys of the last entry.</summary>
    /// <param name="earlier">The result for the entries of the block before these, if it has any.</param>
    protected virtual TEntry Summarize(ReadOnlySpan<TEntry> entries, TEntry? earlier) => entries[^1];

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
        if (block == parts.Blocks.Length)
        {
            ReadOnlySpan<TEntry> tail = parts.Tail;
            int count = CountUpTo(tail, target, keyOf);
            return (count > 0 ? tail[count - 1] : before, count < tail.Length ? tail[count] : null, true);
        }

        if (!TryRead(parts, block, onlyCached, out ReadOnlySpan<byte> stored)) return (before, parts.Blocks[block].Last, false);

        // The last entry of this block is above the target.
        int above = BytesUpTo(stored, target, keyOf);
        return (above > 0 ? Decode(stored[(above - BytesPerEntry)..]) : before, Decode(stored[above..]), true);
    }

    /// <summary>Forgets the entries above a target. False if it also had to forget others, whose block could not be read.</summary>
    protected virtual bool TryTruncate(long target, Func<TEntry, long> keyOf)
    {
        Parts parts = _parts;
        if (LastEntry is not { } last || keyOf(last) <= target) return true;

        int block = parts.BlocksUpTo(target, keyOf);
        ReadOnlySpan<byte> stored = [];
        bool isRead = block == parts.Blocks.Length || TryRead(parts, block, onlyCached: false, out stored);
        ReadOnlySpan<TEntry> entries = block == parts.Blocks.Length ? parts.Tail : DecodeAll(stored);
        int count = CountUpTo(entries, target, keyOf);
        int released = Math.Min(parts.Released, block * BlockEntries);
        Volatile.Write(ref _parts, new(parts.Blocks[..block], released, entries[..count], capacity: count));
        return isRead;
    }

    /// <summary>False, with no bytes, if the block is unreadable, is not what was written, or is not cached and has to be.</summary>
    /// <param name="stored">The block as the file has it. Valid until this thread reads another.</param>
    protected bool TryRead(Parts parts, int block, bool onlyCached, out ReadOnlySpan<byte> stored)
    {
        VerifiedBlocks.Slot read = (LastRead.Value ??= new(BlockEntries * BytesPerEntry)).SlotFor(parts.Blocks, block);
        int first = block * BlockEntries;
        Span<byte> bytes = read.Bytes.AsSpan(0, Math.Min(BlockEntries, parts.Released - first) * BytesPerEntry);
        stored = [];
        if (read.Summary is null)
        {
            bool isRead = SpillFile.TryRead(first * BytesPerEntry, bytes, onlyCached)
                && Crc32C.Append(block > 0 ? parts.Blocks[block - 1].FileChecksum : 0, bytes) == parts.Blocks[block].FileChecksum;
            if (!isRead) return false;
            (read.Summary, read.Number) = (parts.Blocks, block);
        }

        stored = bytes;
        return true;
    }

    /// <summary>Where the first entry above a target begins in a block of the file.</summary>
    protected int BytesUpTo(ReadOnlySpan<byte> stored, long target, Func<TEntry, long> keyOf)
    {
        (int low, int size) = (0, BytesPerEntry);
        for (int high = stored.Length / size; low < high;)
        {
            int middle = (low + high) >>> 1;
            (low, high) = keyOf(Decode(stored[(middle * size)..])) <= target ? (middle + 1, high) : (low, middle);
        }

        return low * size;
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

    private TEntry[] DecodeAll(ReadOnlySpan<byte> stored)
    {
        var entries = new TEntry[stored.Length / BytesPerEntry];
        for (int at = 0; at < entries.Length; at++) entries[at] = Decode(stored[(at * BytesPerEntry)..]);
        return entries;
    }

    /// <summary>Both checksums cover the index from its start to the end of the block.</summary>
    /// <param name="Last">From <see cref="Summarize"/>.</param>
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
