using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Walks the batches of the published part of a segment before <paramref name="endPosition"/>. It reads headers through a small buffer, and
/// records only on demand. I/O errors are thrown.
/// </summary>
internal sealed class BatchWalk(Segment segment, int endPosition) : IDisposable
{
    // Usually covers the distance from an index entry to the wanted batch.
    private const int WindowBytes = 16 * 1024;

    // The usual distance of index entries, and a header.
    private const int SearchWindowBytes = 4096 + BatchHeader.BytesMax;

    private byte[] _buffer = [];
    private int _from;
    private int _filled;
    private bool _hasCurrent;

    public Segment Segment => segment;

    /// <summary>For a thread that serves sockets: the walk reads little, and only from the page cache.</summary>
    public bool OnlyCached { get; init; }

    /// <summary>Counts the copy that <see cref="TryTake"/> hands over.</summary>
    public HeapReadBudget? HeapReads { get; init; }

    /// <summary>A walk with <see cref="OnlyCached"/> has come to bytes that are not cached; what it found means nothing.</summary>
    public bool IsCold { get; private set; }

    /// <summary>Whether the bytes that it found were just read for their checksums, which shows that they are cached.</summary>
    public bool HasChecked { get; set; }

    /// <summary>Position of <see cref="Current"/> in the segment.</summary>
    public int Position { get; private set; }

    /// <summary>Where the next batch begins.</summary>
    public int NextPosition { get; private set; }

    public BatchHeader Current { get; private set; }

    /// <summary>Goes on at a position where a batch begins.</summary>
    public BatchWalk At(int position)
    {
        NextPosition = position;
        _hasCurrent = false;
        return this;
    }

    /// <summary>False at the end of the bytes, and where no whole batch begins. Steps over damage that is known.</summary>
    public bool MoveNext()
    {
        NextPosition = segment.Damage.Skip(NextPosition);
        _hasCurrent = false;
        int left = endPosition - NextPosition;
        if (left <= 0
            || !BatchHeader.TryParse(Window(NextPosition, Math.Min(left, BatchHeader.BytesMax)), out BatchHeader header)
            || header.SizeInBytes > left)
        {
            return false;
        }

        Current = header;
        _hasCurrent = true;
        Position = NextPosition;
        NextPosition += header.SizeInBytes;
        return true;
    }

    /// <summary>
    /// As <see cref="MoveNext"/>, for a walk that began at a batch and may go to the end of the segment: where it meets bytes that are no
    /// batch of this segment, the segment is searched for damage, and the walk continues behind it.
    /// </summary>
    public bool MovePastDamage()
    {
        int before = _hasCurrent ? Position : NextPosition;
        if (MoveNext() ? Current.LastOffset < segment.End.NextOffset : IsCold || NextPosition >= Math.Min(endPosition, segment.SizeBytes))
        {
            return _hasCurrent;
        }

        if (!TryBlock()) return false;

        // A damaged length in the batch before may have led here.
        int stopped = _hasCurrent ? Position : NextPosition;
        segment.FindDamage();
        int behindDamage = segment.Damage.Skip(before);
        return At(behindDamage > before ? behindDamage : stopped).MoveNext();
    }

    /// <summary>Asks whether the walk may read the whole segment; one that reads only cached bytes may not, and becomes cold.</summary>
    public bool TryBlock()
    {
        IsCold |= OnlyCached;
        return !OnlyCached;
    }

    /// <summary>The index entry from which a search for an offset continues. The walk may become cold.</summary>
    public IndexEntry IndexEntryFor(long offset)
    {
        if (!OnlyCached) return segment.IndexSearch.AtOrBelowOffset(offset);

        IndexEntry? entry = segment.ReadyIndexSearch?.CachedAtOrBelowOffset(offset);
        IsCold |= entry is null;
        return entry ?? IndexEntry.Start;
    }

    /// <summary>All of <see cref="Current"/>; false when the file was cut or closed meanwhile.</summary>
    public bool TryReadBatch(out RecordBatchView batch)
        => RecordBatchView.TryRead(Window(Position, Current.SizeInBytes), out batch) == RecordBatchStatus.Ok;

    /// <summary>Hands bytes over to the caller and ends the walk; false when the file is too short or is gone.</summary>
    public bool TryTake(int position, int length, out ReadOnlyMemory<byte> bytes, out SegmentLease lease)
    {
        // A caller that may wait gets a copy, because it may also wait while it holds a span of the bytes. A mapping holds its file.
        if (OnlyCached && !segment.AreDescriptorsShort && segment.TryMap(position, length) is { } mapped)
        {
            bytes = mapped.Memory;
            lease = new SegmentLease(mapped.Dispose);
            return true;
        }

        bool isWhole = Window(position, length).Length == length;
        if (isWhole && length < _buffer.Length / 2) Shrink(position, length);

        byte[] buffer = _buffer;
        bytes = isWhole ? buffer.AsMemory(position - _from, length) : default;
        lease = isWhole ? new SegmentLease(buffer, HeapReads) : SegmentLease.None;
        _buffer = isWhole ? [] : buffer;
        _filled = 0;
        return isWhole;
    }

    /// <summary>A walk with <see cref="OnlyCached"/> becomes cold unless the bytes are in the page cache. Any other may use them.</summary>
    public bool MayUse(int position, int length)
    {
        if (OnlyCached && !HasChecked) IsCold = IsCold || !segment.IsCached(position, length);
        return !IsCold;
    }

    public void Dispose()
    {
        Return();
        _buffer = [];
        _filled = 0;
    }

    private ReadOnlySpan<byte> Window(int position, int length)
    {
        if (position < _from || position + length > _from + _filled)
        {
            int left = endPosition - position;
            int wanted = Math.Max(length, left <= WindowBytes ? left : OnlyCached ? SearchWindowBytes : WindowBytes);
            if (length > _buffer.Length)
            {
                Return();
                _buffer = BufferPool.OfProcess.Rent(wanted);
            }

            _from = position;
            _filled = ReadInto(position, _buffer.AsSpan(0, Math.Min(_buffer.Length, wanted)));
        }

        return _buffer.AsSpan(position - _from, Math.Min(length, _filled - (position - _from)));
    }

    /// <summary>Copies bytes of the segment out; none when the walk becomes cold by that.</summary>
    public int ReadInto(int position, Span<byte> window)
    {
        // A window reaches beyond the batches that are wanted, and a known bad sector there must not fail the read of those.
        if (!OnlyCached && segment.Damage.HasBadSectors) return new BadSectorReader(segment.ReadInto).ReadInto(position, window);
        if (!OnlyCached) return segment.ReadInto(position, window);

        IsCold = IsCold || !segment.TryReadCached(position, window);
        return IsCold ? 0 : window.Length;
    }

    // A response keeps its buffers until the client has read it, and the bound of unread responses counts only their bytes.
    private void Shrink(int position, int length)
    {
        byte[] smaller = BufferPool.OfProcess.Rent(length);
        _buffer.AsSpan(position - _from, length).CopyTo(smaller);
        Return();
        _buffer = smaller;
        _from = position;
    }

    private void Return()
    {
        if (_buffer.Length > 0)
        {
            BufferPool.OfProcess.Return(_buffer);
        }
    }
}
