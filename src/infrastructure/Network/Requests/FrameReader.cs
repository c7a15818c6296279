using System.Buffers.Binary;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Network.Requests;

/// <summary>What <see cref="FrameReader.TryPeek"/> found.</summary>
internal enum FrameStatus
{
    Complete,
    Incomplete,
    SizeInvalid,
    TooLarge,
}

/// <summary>
/// Splits received bytes into length-prefixed frames. Buffers grow with the bytes that have arrived, never with the announced length; a
/// connection that has sent large frames gets a large buffer for the next one at once. Used by the reading thread only.
/// </summary>
internal sealed class FrameReader(int frameBytesMax, MemoryQueue budget)
{
    public const int PrefixBytes = 4;
    public const int BaseBytes = 64 * 1024;
    private const int UsefulRoomBytes = 4 * 1024;
    private const int ParkedBytesMax = 1024;

    private ReceiveBuffer? _buffer;

    // The next buffer of a frame, from when it asks for memory until the bytes are moved to it.
    private ReceiveBuffer? _larger;
    private int _start;
    private int _end;
    private int _provenBytes;

    /// <summary>The budget that new buffers are charged to.</summary>
    public MemoryQueue Budget { get; set; } = budget;

    /// <summary>The largest frame that is accepted.</summary>
    public int FrameBytesMax { get; set; } = frameBytesMax;

    public int FrameBytesMin { get; set; } = 1;

    /// <summary>Bytes received and not yet consumed as frames.</summary>
    public int BufferedBytes => _end - _start;

    public ReadOnlySpan<byte> Buffered => _buffer is null ? [] : _buffer.Bytes.AsSpan(_start, BufferedBytes);

    /// <summary>The buffer of the frame last peeked at.</summary>
    public ReceiveBuffer? Buffer => _buffer;

    /// <summary>Completes when it is worth calling <see cref="TryPrepare"/> again after it has failed.</summary>
    public Task MemoryGranted { get; private set; } = Task.CompletedTask;

    public FrameStatus TryPeek(out ReadOnlyMemory<byte> frame)
    {
        frame = default;
        if (BufferedBytes < PrefixBytes) return FrameStatus.Incomplete;
        int bytes = AnnouncedBytes;
        if (bytes < FrameBytesMin) return FrameStatus.SizeInvalid;
        if (bytes > FrameBytesMax) return FrameStatus.TooLarge;
        if (BufferedBytes - PrefixBytes < bytes) return FrameStatus.Incomplete;
        frame = _buffer!.Bytes.AsMemory(_start + PrefixBytes, bytes);
        return FrameStatus.Complete;
    }

    /// <summary>Moves behind the frame last peeked at.</summary>
    public void Skip(int frameBytes)
    {
        int bytes = PrefixBytes + frameBytes;
        _start += bytes;
        _provenBytes = Math.Max(bytes, _provenBytes / 2);
    }

    /// <summary>
    /// Where the next bytes go: no further than the end of a large frame, so that its successor starts in place and is not moved.
    /// </summary>
    /// <returns>False when the frame needs a larger buffer and the budget has none.</returns>
    public bool TryPrepare(out Span<byte> destination)
    {
        destination = default;
        int needed = BufferedBytes >= PrefixBytes ? PrefixBytes + AnnouncedBytes : PrefixBytes;
        int buffered = BufferedBytes;
        if (_buffer is null || (buffered == 0 && !TryRewind()))
        {
            Release();

            // Thousands of connections may each hold this buffer, while they wait for memory or for a response.
            _buffer = Rent(Budget.IsSpent ? ParkedBytesMax : BaseBytes);
        }
        else if (_larger is not null ? !TryMoveToLarger() : buffered > 0 && _start + needed > _buffer.Bytes.Length && !TryMakeRoom(needed))
        {
            return false;
        }

        int wanted = Math.Max(BaseBytes, needed - buffered);
        destination = _buffer.Bytes.AsSpan(_end, Math.Min(_buffer.Bytes.Length - _end, wanted));
        return true;
    }

    public void Commit(int bytes) => _end += bytes;

    /// <summary>Called before waiting: returns the buffer to the pool, or moves the few bytes of a partial frame to a small one.</summary>
    public void Park()
    {
        if (_buffer is null) return;
        if (BufferedBytes == 0)
        {
            Release();
        }
        else if (BufferedBytes <= ParkedBytesMax && _buffer.Bytes.Length > 2 * ParkedBytesMax)
        {
            MoveTo(Rent(ParkedBytesMax));
        }
    }

    public void Release()
    {
        _larger?.Release();
        _buffer?.Release();
        _buffer = _larger = null;
        _start = _end = 0;
    }

    private int AnnouncedBytes => BinaryPrimitives.ReadInt32BigEndian(_buffer!.Bytes.AsSpan(_start, PrefixBytes));

    // A connection that always has more to send would otherwise keep its large buffer for ever.
    private bool MustReturnBuffer => _buffer!.HoldsTurn && Budget.HasWaiters;

    private bool TryRewind()
    {
        if (MustReturnBuffer) return false;
        if (_buffer!.IsExclusive) _start = _end = 0;
        return _buffer.Bytes.Length - _end >= UsefulRoomBytes;
    }

    private bool TryMakeRoom(int needed)
    {
        int target = Math.Min(needed, Math.Max(BaseBytes, Math.Max(2 * BufferedBytes, _provenBytes)));
        int capacity = _buffer!.Bytes.Length;
        if (capacity - _start >= target) return true;

        // The pool rounds large sizes only to a mebibyte, so growing before the buffer is full would copy a slow frame again and again.
        if (capacity > BaseBytes && _start == 0 && _end < capacity) return true;
        if (capacity >= target && _buffer.IsExclusive && (target > BaseBytes || !MustReturnBuffer))
        {
            _buffer.Bytes.AsSpan(_start, BufferedBytes).CopyTo(_buffer.Bytes);
            _end = BufferedBytes;
            _start = 0;
            return true;
        }
        int freeBytes = Budget.IsSpent ? ParkedBytesMax : BaseBytes;
        if (target <= freeBytes)
        {
            MoveTo(Rent(freeBytes));
            return true;
        }

        // The headroom of the budget is for whole small frames, so the first part of a large one must not count as small.
        int bytes = needed > BaseBytes ? Math.Max(target, Math.Min(needed, 2 * BaseBytes)) : needed;
        _larger = new(Budget);
        if (!_larger.TryGrow(bytes, predecessor: _buffer)) MemoryGranted = _larger.WaitAsync(bytes);
        return TryMoveToLarger();
    }

    private bool TryMoveToLarger()
    {
        if (_larger!.IsWaiting) return false;
        MoveTo(_larger.Rent(_larger.HeldBytes));
        _larger = null;
        return true;
    }

    private ReceiveBuffer Rent(int bytes) => new ReceiveBuffer(Budget).Rent(bytes);

    private void MoveTo(ReceiveBuffer target)
    {
        int buffered = BufferedBytes;
        _buffer!.Bytes.AsSpan(_start, buffered).CopyTo(target.Bytes);
        _buffer.Release();
        _buffer = target;
        _start = 0;
        _end = buffered;
    }
}
