using System.Buffers;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Loads the entries of an index from its file, and writes them to it. Only <see cref="Write"/> may run beside <see cref="Add"/>.
/// </summary>
internal abstract class PersistentIndex<TEntry> : IndexEntries<TEntry>
    where TEntry : unmanaged
{
    // A rebuild writes, and a start reads, this many at once. Their arrays stay off the large object heap.
    private const int BulkEntries = 1024;

    private volatile int _written;
    private bool _isFileStale;
    private bool _isRebuilding;

    /// <summary>Whether the entry may follow the one before it, and fits its segment.</summary>
    protected delegate bool EntryCheck(ReadOnlySpan<byte> bytes, in TEntry entry, TEntry? before);

    /// <summary>The number of entries that the file lacks.</summary>
    public int Unwritten => Count - _written;

    /// <summary>Whether the file may have entries that the index has not, as after a truncation or a rebuild.</summary>
    public bool IsFileStale => _isFileStale;

    public bool IsFileBehind => !IsFileLost && (_isFileStale || Unwritten > 0);

    /// <summary>Whether the file lacks entries that have left memory. It is not written any more, and new entries stay in memory.</summary>
    public bool IsFileLost { get; set; }

    /// <summary>
    /// Until <see cref="EndRebuild"/> one thread owns the index, and adding to it also writes. A start might trust half an index, so one
    /// that begins empty goes to a temporary file, until <see cref="Write"/>.
    /// </summary>
    public void BeginRebuild(Segment segment) => (Segment, _isRebuilding, _isFileStale) = (segment, true, true);

    public void EndRebuild()
    {
        // A start may rebuild thousands of small indexes, which are not worth a file each.
        if (Unwritten >= BulkEntries / 8) Spill();
        _isRebuilding = false;
    }

    /// <summary>Makes the segment's file hold the entries. Called under the lock of the log's files, and the segment's.</summary>
    /// <param name="isFinal">Also writes those again that memory still has, in case the file was changed from outside.</param>
    public void Write(bool isFinal)
    {
        if (IsFileLost || (!isFinal && !IsFileBehind)) return;
        if (Count == 0 && Suffix == SegmentName.TransactionIndexSuffix)
        {
            Segment!.Store.Delete(Segment.PathOf(Suffix));
        }
        else if ((!isFinal && TryWriteFrom(_written)) || TryWriteFrom(Current.Released))
        {
            SpillFile.TakeRealName();
        }
        else
        {
            IsFileLost = true;
        }

        _isFileStale = false;
    }

    /// <summary>Drops the entries that the file has from memory, except the newest.</summary>
    public void Release(int keptEntries) => ReleaseFirst(Math.Min(_written, Count - keptEntries));

    protected void Add(in TEntry entry)
    {
        AddToTail(entry);
        if (_isRebuilding && Unwritten % BulkEntries == 0) Spill();
    }

    protected override bool TryTruncate(long target, Func<TEntry, long> keyOf)
    {
        int before = Count;
        bool isExact = base.TryTruncate(target, keyOf);
        if (Count < before) (_written, _isFileStale) = (Math.Min(_written, Count), true);
        return isExact;
    }

    /// <summary>Adds the entries of a file's content; false if it is torn or an entry fails the check.</summary>
    protected bool TryAdd(ReadOnlySpan<byte> bytes, EntryCheck check)
    {
        if (bytes.Length % BytesPerEntry != 0) return false;

        TEntry? before = LastEntry;
        Reserve(bytes.Length / BytesPerEntry);
        for (; !bytes.IsEmpty; bytes = bytes[BytesPerEntry..])
        {
            TEntry entry = Decode(bytes);
            if (!check(bytes, entry, before)) return false;
            AddToTail(entry);
            before = entry;
        }

        return true;
    }

    /// <summary>As <see cref="TryAdd"/> for the file of a segment, which is read in pieces. False also if it is missing.</summary>
    /// <param name="count">Ignores what follows this many entries.</param>
    protected bool TryLoad(Segment segment, int? count, EntryCheck check)
    {
        Segment = segment;
        _isFileStale = count is not null;
        string path = segment.PathOf(Suffix);
        if (count == 0 || !segment.Store.FileExists(path)) return count == 0;

        using ISegmentFile file = segment.Store.OpenSegment(path);
        int length = (int)Math.Min(file.FileLength, (long?)count * BytesPerEntry ?? int.MaxValue);
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(Math.Min(length, BulkEntries * BytesPerEntry));
        while (_written * BytesPerEntry is var position && position < length)
        {
            Span<byte> bytes = buffer.Memory.Span[..Math.Min(length - position, BulkEntries * BytesPerEntry)];
            if (file.ReadInto(position, bytes) < bytes.Length || !TryAdd(bytes, check)) return false;
            _written = Count;
            Release(keptEntries: 0);
        }

        return true;
    }

    private bool TryWriteFrom(int first)
    {
        try
        {
            WriteFrom(first);
            return true;
        }
        catch (ShortFileException)
        {
            return false;
        }
    }

    private void WriteFrom(int first)
    {
        Parts parts = Current;
        ReadOnlySpan<TEntry> entries = parts.Tail[(first - parts.Released)..];
        SpillFile.WriteFrom((long)first * BytesPerEntry, Encode(entries));
        _written = first + entries.Length;
    }

    private void Spill()
    {
        try
        {
            if (_written == 0) SpillFile.UseTemporaryName();
            WriteFrom(_written);
            Release(keptEntries: 0);
        }
        catch (Exception cause) when (cause is ObjectDisposedException || FileErrors.IsFileFailure(cause))
        {
            // A start and a read must work on a full disk. The entries stay in memory, and the next flush reports the failure.
        }
    }
}
