using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// A lease on bytes of a file that are read in place through a mapping. They keep their contents until it is disposed, even if the file is
/// truncated, deleted or closed meanwhile. Take a new span after every wait, and use none after the disposal: a span is a bare pointer.
/// One thread at a time.
/// </summary>
public sealed unsafe class MappedBytes : MemoryManager<byte>
{
    // The kernel may evict a page that is mapped, and touching it then reads the device without a way to report an error.
    private const int PopulatedMsMax = 10;

    private readonly Mapping _mapping;
    private readonly SafeFileHandle _file;
    private readonly SegmentLease _fileLease;
    private readonly int _position;
    private long _populatedMs = Environment.TickCount64;
    private byte[]? _copy;
    private bool _isDisposed;

    /// <summary>Takes over the leases of a mapping whose range was just populated, and of its file.</summary>
    internal MappedBytes(Mapping mapping, SafeFileHandle file, SegmentLease fileLease, int position, int length)
    {
        _mapping = mapping;
        _file = file;
        _fileLease = fileLease;
        _position = position;
        Length = length;
    }

    public int Length { get; }

    public override Memory<byte> Memory => CreateMemory(Length);

    /// <summary>The bytes, which must not be written. When their pages have left the page cache, they are read again by a call.</summary>
    /// <exception cref="IOException">That read has failed.</exception>
    public override Span<byte> GetSpan()
    {
        if (_copy is not null) return _copy;
        if (TryGetSpan(out _)) return InPlace;

        byte[] copy = GC.AllocateUninitializedArray<byte>(Length, pinned: true);
        int count = NativeFile.Read(_file, copy, _position);
        if (_mapping.IsDetached) return InPlace;
        return _copy = count == Length ? copy : throw new EndOfStreamException("Another process has truncated the file.");
    }

    /// <summary>The bytes in place; false when their pages have left the page cache.</summary>
    public bool TryGetSpan(out ReadOnlySpan<byte> bytes)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        long nowMs = Environment.TickCount64;
        bool isSafe = nowMs - _populatedMs <= PopulatedMsMax;
        if (!isSafe && _mapping.TryPopulate(_position, Length))
        {
            isSafe = true;
            _populatedMs = nowMs;
        }

        bytes = isSafe ? InPlace : default;
        return isSafe;
    }

    /// <summary>The handle holds a lease of its own, so that a send in progress keeps its addresses.</summary>
    public override MemoryHandle Pin(int elementIndex = 0)
    {
        fixed (byte* first = GetSpan()[elementIndex..])
        {
            ObjectDisposedException.ThrowIf(!_mapping.Lease.TryAcquire(), this);
            return new MemoryHandle(first, pinnable: this);
        }
    }

    public override void Unpin() => _mapping.Lease.Dispose();

    public void Dispose() => ((IDisposable)this).Dispose();

    protected override void Dispose(bool disposing)
    {
        if (Interlocked.Exchange(ref _isDisposed, true)) return;

        _mapping.Lease.Dispose();
        _fileLease.Dispose();
    }

    private Span<byte> InPlace => new(_mapping.AddressOf(_position), Length);
}
