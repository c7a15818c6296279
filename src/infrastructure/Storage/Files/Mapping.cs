using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// A read-only mapping of a range of one file. It stays mapped while it is kept for reuse or a reader holds its lease, and only the last
/// release unmaps it. It may reach beyond the end of the file, which can grow into it. Thread-safe.
/// </summary>
internal sealed unsafe class Mapping
{
    private readonly nint _address;
    private readonly long _start;
    private bool _isKept = true;
    private bool _isUsed = true;
    private volatile bool _isDetached;
    private volatile bool _isUnmapped;

    public Mapping(nint address, long start, int length, MappingBudget budget)
    {
        _address = address;
        _start = start;
        Length = length;
        Lease = new SegmentLease(() =>
        {
            _isUnmapped = true;
            NativeMapping.Unmap(address, length);
            budget.Unmapped(this);
        });
    }

    public SegmentLease Lease { get; }

    public int Length { get; }

    /// <summary>The position in the file at which it ends.</summary>
    public long End => _start + Length;

    /// <summary>Whether new readers may use it.</summary>
    public bool IsKept => Volatile.Read(ref _isKept);

    public bool IsUnmapped => _isUnmapped;

    /// <summary>Whether it holds a private copy of what the file had before a truncation.</summary>
    public bool IsDetached => _isDetached;

    /// <summary>Acquires the lease if the mapping is kept and has the whole range.</summary>
    public bool TryAcquire(int position, int length)
    {
        if (position < _start || (long)position + length > End || !IsKept || !Lease.TryAcquire()) return false;

        _isUsed = true;
        return true;
    }

    /// <summary>Where a byte of the file is in memory. The caller holds the lease, and has called <see cref="TryPopulate"/>.</summary>
    public byte* AddressOf(int position) => (byte*)(_address + (position - _start));

    /// <summary>
    /// Makes a range safe to touch; false when it is not in the page cache or no longer in the file. It does not load pages: a fault that
    /// waits for a failing device can hold the lock of the address space, and with it every thread that allocates memory.
    /// </summary>
    public bool TryPopulate(int position, int length)
    {
        int skipped = position % Environment.SystemPageSize;
        nint first = (nint)AddressOf(position - skipped);
        return IsDetached || (NativeMapping.AreResident(first, skipped + length) && NativeMapping.TryPopulate(first, skipped + length));
    }

    /// <summary>Whether it was acquired since the last call.</summary>
    public bool TakeUsed() => Interlocked.Exchange(ref _isUsed, false);

    /// <summary>Stops keeping it for reuse. It is unmapped now, or when its last reader has finished.</summary>
    public void Evict()
    {
        if (Interlocked.Exchange(ref _isKept, false)) Lease.Dispose();
    }

    /// <summary>
    /// Ends its dependence on the file, which is about to shrink. A reader may be slow or may wait for the caller's locks, so it is not
    /// waited for: it gets a private copy at the same addresses.
    /// </summary>
    /// <exception cref="IOException">The copy cannot be made, and the file must not shrink.</exception>
    public void Detach(SafeFileHandle file)
    {
        if (IsDetached || !Lease.TryAcquire()) return;

        Evict();
        if (Lease.TryRetire()) return;

        using (Lease) ReplaceByCopy(file);
    }

    private void ReplaceByCopy(SafeFileHandle file)
    {
        nint copy = NativeMapping.MapMemory(Length);
        if (copy == 0) throw new IOException("There is no memory to copy a mapped range before a truncation.");

        try
        {
            _ = NativeFile.Read(file, new Span<byte>((void*)copy, Length), _start);
            if (!NativeMapping.TryMove(copy, _address, Length)) throw new IOException("A mapped range cannot be replaced by its copy.");
            _isDetached = true;
        }
        finally
        {
            if (!_isDetached) NativeMapping.Unmap(copy, Length);
        }
    }
}
