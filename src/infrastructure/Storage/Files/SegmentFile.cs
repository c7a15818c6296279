using KafkaCompatBroker.Threading;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// A segment file that is written by system calls, and read by calls or, with a <see cref="MappingBudget"/>, through read-only mappings.
/// Only calls wait for the device, so a bad sector or a vanished volume fails one call. The descriptor is opened on first use and closed
/// when idle or when the process has too many; every user holds a lease.
/// </summary>
internal sealed class SegmentFile : ISegmentFile
{
    private readonly Lock _gate = new();
    private readonly OpenSegments _openSegments;
    private readonly CachedBytes _cached = new();
    private readonly MappingBudget? _budget;
    private volatile FileMappings? _mappings;
    private Descriptor? _descriptor;
    private LinkedListNode<SegmentFile>? _listed;
    private bool _isUsed;
    private bool _closed;
    private int _length;

    public SegmentFile(string path, OpenSegments openSegments, MappingBudget? budget = null)
    {
        Path = path;
        _openSegments = openSegments;
        lock (_gate)
        {
            SafeFileHandle file = Open(FileMode.OpenOrCreate).File;
            _length = checked((int)RandomAccess.GetLength(file));
            _budget = budget is not null && NativeMapping.IsSafeFor(file) ? budget : null;
        }
    }

    public string Path { get; private set; }

    /// <inheritdoc cref="LogStoreOptions.IsDiskFull"/>
    public Func<bool>? IsDiskFull { get; init; }

    /// <summary>Null on other file systems than XFS.</summary>
    public SetAsideBlocks? SetAside { get; init; }

    /// <summary>Owned by <see cref="SetAside"/>.</summary>
    public bool IsWatched { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public int FileLength => Volatile.Read(ref _length);

    public void Write(int position, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
    {
        if (IsDiskFull?.Invoke() == true) throw new DiskFullException(Path);
        using SegmentLease held = Hold(out SafeFileHandle file);
        try
        {
            FaultPoints.Pass("before a write");
            NativeFile.Write(file, head, rest, position, Path);
            FaultPoints.Pass("after a write");
            _cached.Written(position);
            Volatile.Write(ref _length, checked(position + head.Length + rest.Length));
            if (!IsWatched) SetAside?.Watch(this);
        }
        catch (IOException)
        {
            // Do not leave a partial batch after the end.
            NativeFile.Resize(file, position, Path);
            throw;
        }
    }

    public int ReadInto(int position, Span<byte> destination)
    {
        if (!TryHold(out SafeFileHandle file, out SegmentLease held))
        {
            return 0;
        }

        using (held) return NativeFile.Read(file, destination, position);
    }

    public bool PrepareScan(int position, int length, bool mayBlock)
    {
        Descriptor? descriptor = HoldIfOpen();
        using SegmentLease? held = descriptor?.Lease;
        return descriptor?.ReadAhead?.PrepareScan(position, length, mayBlock) ?? true;
    }

    public void EndScan(int end)
    {
        Descriptor? descriptor = PageCache.TakesAdvice ? HoldIfOpen() : null;
        using SegmentLease? held = descriptor?.Lease;
        descriptor?.Watch(_openSegments.ReadAheadPause).EndScan(end, FileLength);
    }

    public MappedBytes? TryMap(int position, int length, MappedContent content)
    {
        if (_budget is null || length <= 0 || (content == MappedContent.Records && length < _budget.RecordBytesMin)) return null;
        if (HoldIfOpen() is not { } descriptor) return null;

        Mapping? mapping = _mappings?.TryAcquire(position, length) ?? TryAddMapping(descriptor.File, _budget, position, length);

        // The length is compared after the lease is acquired: a later truncation sees the lease, and an earlier one has set the length.
        if (mapping is not null && length <= FileLength - position && mapping.TryPopulate(position, length))
        {
            return new MappedBytes(mapping, descriptor.File, descriptor.Lease, position, length);
        }

        mapping?.Lease.Dispose();
        descriptor.Lease.Dispose();
        return null;
    }

    public bool TryReadCached(int position, Span<byte> destination)
    {
        Descriptor? descriptor = HoldIfOpen();
        using SegmentLease? held = descriptor?.Lease;
        descriptor?.ReadAhead?.BeforeRead(position);
        return descriptor is not null && _cached.TryRead(descriptor.File, position, destination);
    }

    public bool IsCached(int position, int length)
    {
        Descriptor? descriptor = HoldIfOpen();
        using SegmentLease? held = descriptor?.Lease;
        descriptor?.ReadAhead?.BeforeRead(position);
        return descriptor is not null && _cached.Contains(descriptor.File, position, length);
    }

    public bool TryHold(out SafeFileHandle file, out SegmentLease lease)
    {
        Descriptor? descriptor = HoldIfOpen() ?? FileShortage.Retry(_openSegments, HoldSlowly);
        file = descriptor?.File!;
        lease = descriptor?.Lease ?? SegmentLease.None;
        return descriptor is not null;
    }

    public void Flush()
    {
        using SegmentLease held = Hold(out SafeFileHandle file);
        FaultPoints.Pass("sync");
        NativeFile.FlushData(file, Path);
    }

    public void StartWriteBack(int length)
    {
        if (HoldIfOpen() is not { } descriptor) return;

        using (descriptor.Lease) PageCache.StartWriteBack(descriptor.File, length);
    }

    public void Truncate(int length)
    {
        if (length < _length)
        {
            using SegmentLease held = Hold(out SafeFileHandle file);
            lock (_gate)
            {
                _mappings?.DetachFrom(file, length);
                NativeFile.Resize(file, length, Path);
                Volatile.Write(ref _length, length);
            }
        }
    }

    public void CloseDescriptor()
    {
        lock (_gate)
        {
            CloseDescriptorLocked();
        }
    }

    /// <summary>Like <see cref="CloseDescriptor"/>, unless the file is in use; false when it stays open.</summary>
    public bool TryCloseDescriptor()
    {
        if (!_gate.TryEnter())
        {
            return false;
        }

        try
        {
            CloseDescriptorLocked();
            return _descriptor is null;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <inheritdoc cref="OpenSegments.IsOverLimit"/>
    public bool AreDescriptorsShort => _openSegments.IsOverLimit;

    /// <summary>Whether it was written or read since the last call.</summary>
    public bool TakeUsed() => Interlocked.Exchange(ref _isUsed, false);

    public void Move(string path, Action rename)
    {
        lock (_gate)
        {
            rename();
            Path = path;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _closed = true;
            SetAside?.Forget(this);
            _descriptor?.Lease.Dispose();
            Forget();
        }
    }

    // The gate keeps new mappings out during a truncation. A reader does not wait for it, because its holder may be waiting for the device.
    private Mapping? TryAddMapping(SafeFileHandle file, MappingBudget budget, int position, int length)
    {
        if (!_gate.TryEnter()) return null;

        try
        {
            return _closed || length > _length - position ? null : (_mappings ??= new(budget)).TryAdd(file, _length, position, length);
        }
        finally
        {
            _gate.Exit();
        }
    }

    private SegmentLease Hold(out SafeFileHandle file)
    {
        ObjectDisposedException.ThrowIf(!TryHold(out file, out SegmentLease lease), this);
        return lease;
    }

    private Descriptor? HoldIfOpen()
    {
        _isUsed = true;
        return Volatile.Read(ref _descriptor) is { } descriptor && descriptor.Lease.TryAcquire() ? descriptor : null;
    }

    private Descriptor? HoldSlowly()
    {
        lock (_gate)
        {
            if (_closed)
            {
                return null;
            }

            // A lease is retired only under the gate, so acquiring this one cannot fail.
            Descriptor descriptor = _descriptor ?? Open(FileMode.Open);
            _ = descriptor.Lease.TryAcquire();
            return descriptor;
        }
    }

    private Descriptor Open(FileMode mode)
    {
        SafeFileHandle file = OpenHandle(mode);
        NativeFile.KeepAccessTime(file);
        var descriptor = new Descriptor(file, new SegmentLease(file.Dispose));
        Volatile.Write(ref _descriptor, descriptor);
        _listed = _openSegments.Opened(this, file.DangerousGetHandle());
        return descriptor;
    }

    // Consumers read sequentially; with this hint the kernel reads twice as far ahead.
    private SafeFileHandle OpenHandle(FileMode mode)
        => File.OpenHandle(Path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, FileOptions.SequentialScan);

    private void CloseDescriptorLocked()
    {
        if (_descriptor is not null && _descriptor.Lease.TryRetire())
        {
            Forget();
        }
    }

    private void Forget()
    {
        _mappings?.EvictAll();
        Volatile.Write(ref _descriptor, null);
        if (_listed is { } listed)
        {
            _openSegments.Closed(listed);
            _listed = null;
        }
    }

    private sealed record Descriptor(SafeFileHandle File, SegmentLease Lease)
    {
        private ReadAheadWatch? _readAhead;

        /// <summary>Null until a fetch has checked old bytes.</summary>
        public ReadAheadWatch? ReadAhead => _readAhead;

        public ReadAheadWatch Watch(ReadAheadPause pause) =>
            _readAhead ?? Interlocked.CompareExchange(ref _readAhead, new(File, Lease, pause), null) ?? _readAhead;
    }
}
