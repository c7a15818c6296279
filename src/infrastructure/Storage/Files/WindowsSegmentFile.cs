using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>A segment file of a <see cref="WindowsFileStore"/>. Its handle is really closed when <see cref="Dispose"/> returns.</summary>
/// <param name="inner">The file.</param>
/// <param name="onClosed">Called once, when the handle is closed.</param>
internal sealed class WindowsSegmentFile(ISegmentFile inner, Action<WindowsSegmentFile> onClosed) : ISegmentFile
{
    // Shared by the calls in progress, exclusive for closing. It is not disposed, because reads may still arrive afterwards.
    private readonly ReaderWriterLockSlim _calls = new(LockRecursionPolicy.SupportsRecursion);
    private bool _isClosed;

    public string Path => inner.Path;

    public int FileLength => inner.FileLength;

    /// <summary>Whether it was deleted or replaced while it was open, and only has a temporary name.</summary>
    public bool IsUnlinked { get; private set; }

    public void Write(int position, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
    {
        using Call call = new(_calls);
        inner.Write(position, head, rest);
    }

    public int ReadInto(int position, Span<byte> destination)
    {
        using Call call = new(_calls);
        return inner.ReadInto(position, destination);
    }

    public bool TryReadCached(int position, Span<byte> destination)
    {
        using Call call = new(_calls);
        return inner.TryReadCached(position, destination);
    }

    /// <summary>Always null: Windows neither truncates nor deletes a mapped file.</summary>
    public MappedBytes? TryMap(int position, int length, MappedContent content) => null;

    public bool IsCached(int position, int length)
    {
        using Call call = new(_calls);
        return inner.IsCached(position, length);
    }

    /// <summary>Always false, so that records are copied: a slow consumer with the handle would block the deletion of its topic.</summary>
    public bool TryHold(out SafeFileHandle file, out SegmentLease lease)
    {
        file = null!;
        lease = SegmentLease.None;
        return false;
    }

    public void Flush()
    {
        using Call call = new(_calls);
        inner.Flush();
    }

    public void Truncate(int length)
    {
        using Call call = new(_calls);
        inner.Truncate(length);
    }

    public void CloseDescriptor() => inner.CloseDescriptor();

    public void Move(string path, Action rename) => inner.Move(path, rename);

    /// <summary>Frees the name of the file while it stays readable, as unlink does on Unix.</summary>
    /// <param name="path">The name that is needed.</param>
    /// <param name="renameTo">Renames the file to the given path.</param>
    public void Unlink(string path, Action<string> renameTo)
    {
        using Call call = new(_calls);
        if (_isClosed) return;

        // A start of this broker or of Apache Kafka removes a file with this suffix.
        string temporary = $"{path}.{Guid.NewGuid():N}{SegmentName.DeletedSuffix}";
        inner.Move(temporary, () => renameTo(temporary));
        IsUnlinked = true;
    }

    public void Dispose()
    {
        _calls.EnterWriteLock();
        try
        {
            if (_isClosed) return;
            _isClosed = true;
            inner.Dispose();
            onClosed(this);
        }
        finally
        {
            _calls.ExitWriteLock();
        }
    }

    private readonly ref struct Call
    {
        private readonly ReaderWriterLockSlim _calls;

        public Call(ReaderWriterLockSlim calls)
        {
            _calls = calls;
            calls.EnterReadLock();
        }

        public void Dispose() => _calls.ExitReadLock();
    }
}
